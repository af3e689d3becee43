import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { etcdProgram } from '../../base/etcd-environment.js'
import { realClock } from '../../base/real-clock.js'
import { freePorts } from '../../base/testdata/free-ports.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { hostEtcd } from './host-etcd.js'

const minor = Number(/etcd Version: 3\.(\d+)/.exec(spawnSync(etcdProgram(), ['--version'], { encoding: 'utf8' }).stdout ?? '')?.[1])

it('a real etcd that is alone elects itself on request, when it is new and after a crash', { timeout: 120_000 }, async ({ skip }) => {
  skip(!(minor >= 5), 'needs etcd 3.5 or later')
  const shared = { nowMs: Date.now(), keys: 'ECDSA-P256' }
  const ca = await createCa('ca', shared)
  const { cert, key } = await createLeaf(ca, { ...shared, commonName: 'peer', usages: ['client', 'server'], ipAddresses: ['127.0.0.1'] })
  const directory = scratchDirectory({ 'trusted-ca': ca.cert, cert, key })
  const [peerPort, clientPort] = await freePorts(2)
  const [peer, client] = [`https://127.0.0.1:${peerPort}`, `http://127.0.0.1:${clientPort}`]
  const args = [
    ...['trusted-ca', 'cert', 'key'].map((name) => `--peer-${name}-file=${join(directory, name)}`),
    `--data-dir=${join(directory, 'data')}`,
    `--initial-cluster=default=${peer}`,
    '--peer-client-cert-auth=true',
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    // Its own timer must not end first.
    '--election-timeout=50000',
    '--initial-election-tick-advance=false',
  ]
  for (const start of ['new', 'after a crash']) {
    let output = ''
    const etcd = hostEtcd({ clock: realClock(), resolvePath: (path) => path }).start(args, (_stream, text) => void (output += text))
    onTestFinished(etcd.kill)
    await vi.waitFor(() => expect(output, start).toMatch(/received MsgTimeoutNow.*ready to serve client requests/s), 45_000)
    etcd.kill()
    await etcd.exited
  }
})
