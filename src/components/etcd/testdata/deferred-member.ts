import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { realClock } from '../../../base/real-clock.js'
import { freePorts } from '../../../base/testdata/free-ports.js'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { openStore } from '../../../storage/open-store.js'
import { deferredEtcd } from '../deferred.js'

export const clock = realClock()
export const deps = { clock, resolvePath: (path) => path }
export const bytes = (text) => new TextEncoder().encode(text)
export const walFile = 'member/wal/0000000000000000-0000000000000000.wal'

export const put = (store, key, value, lease) => store.commit({ key, expect: 'any', value: bytes(value), lease })

/** Returns a member with its own ports and data directory. Its programs and stores end with the test. */
export async function newMember() {
  const dataDir = scratchDirectory()
  const ports = await freePorts(3)
  const [client, peer, metrics] = ports.map((port) => `http://127.0.0.1:${port}`)
  const args = [
    '--name=one', `--data-dir=${dataDir}`, `--initial-cluster=one=${peer}`, '--logger=zap', '--election-timeout=500',
    `--listen-client-urls=${client}`, `--advertise-client-urls=${client}`, `--listen-metrics-urls=${metrics}`,
    `--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`,
  ]
  let output = ''
  const start = (etcd, more = []) => {
    const running = deferredEtcd(deps, etcd).start([...args, ...more], (_stream, text) => void (output += text))
    onTestFinished(async () => {
      running.kill()
      await running.exited
    })
    return running
  }
  const open = async () => {
    const store = await openStore({
      servers: [client],
      tls: {},
      prefix: '/registry',
      compactionIntervalMs: 0,
      logger: silentLogger,
      ...deps,
    })
    onTestFinished(() => store.close())
    return store
  }
  const hasEtcdRun = () => existsSync(join(dataDir, 'member/snap/db'))
  return { dataDir, ports, client, peer, metrics, start, open, hasEtcdRun, output: () => output }
}

