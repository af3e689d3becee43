/** Local clusters whose etcd is missing or has changed. The mirror's binaries are scripts that run this machine's etcd. */
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findProgram } from '../../../src/base/node/find-program.js'
import { sh } from '../../../src/base/shell-word.js'
import { etcdMirror, fakeEtcd } from '../../../src/local/upstream/testdata/etcd-mirror.js'
import { clusterForTest } from '../../support/cluster-for-test.js'
import { clusterIn } from '../../support/cluster.js'
import { isOnPath } from '../../support/programs.js'

const up = ['up', 'dev', '--api-port=0', '--control-planes=1', '--workers=0']

async function setUp() {
  const mirror = await etcdMirror('linux', (binary) => `#!/bin/sh\n${sh`exec ${findProgram(binary) ?? findProgram('etcdctl')}`} "$@"\n`)
  const cluster = clusterForTest('dev')
  const bin = join(cluster.home, 'path')
  mkdirSync(bin)
  for (const name of ['sh', 'tar', 'gzip']) symlinkSync(findProgram(name), join(bin, name))
  const withoutEtcd = clusterIn(cluster.home, 'dev', ['env', `PATH=${bin}`, `QUORATE_ETCD_MIRROR=${mirror.server.url}`])
  return { mirror, cluster, withoutEtcd, installTooNew: () => writeFileSync(join(bin, 'etcd'), fakeEtcd('3.99.0'), { mode: 0o755 }) }
}

describe.skipIf(!['kubectl', 'etcd', 'etcdctl'].every(isOnPath))(
  'etcd (skipped without kubectl, etcd and etcdctl)',
  { timeout: 600_000 },
  () => {
    it('is downloaded, restores a snapshot, and is downloaded again instead of being replaced', async () => {
      const { mirror, withoutEtcd, installTooNew } = await setUp()
      const { quorate, tryQuorate, kubectl, home } = withoutEtcd
      mirror.server.files.set(mirror.path, Buffer.from('damaged'))
      expect(await tryQuorate(...up, '--etcd=stacked')).toMatchObject({ code: 1, stderr: expect.stringContaining('checksum') })
      expect(existsSync(join(home, 'clusters/dev'))).toBe(false)

      mirror.publish(mirror.archive)
      await quorate(...up, '--etcd=stacked')
      await kubectl('create', 'configmap', 'kept')
      await quorate('etcd', 'snapshot', 'save', join(home, 'backup.db'), '-c', 'dev')
      await quorate('etcd', 'snapshot', 'restore', join(home, 'backup.db'), '--force', '-c', 'dev')

      await quorate('down', 'dev')
      rmSync(join(home, 'cache/etcd'), { recursive: true })
      installTooNew()
      expect(await tryQuorate('start', 'cp-1')).toMatchObject({ code: 1, stderr: expect.stringContaining('quorate up dev') })
      await quorate('up', 'dev')
      expect(await kubectl('get', 'configmaps')).toContain('kept')
    })

    it('is downloaded with the tools that recover a quorum', async () => {
      const { quorate, kubectl } = (await setUp()).withoutEtcd
      await quorate(...up, '--etcd=external')
      await quorate('drill', 'start', 'blackout')
      await quorate('etcd', 'recover', '-c', 'dev')
      expect(await kubectl('get', 'configmaps')).toContain('drill-blackout')
      expect(await quorate('drill', 'check')).toContain('Fixed')
    })

    it('must suit the data, which may be newer than the cluster', async () => {
      const { mirror, cluster, withoutEtcd, installTooNew } = await setUp()
      await cluster.quorate(...up, '--etcd=stacked')
      await cluster.quorate('down', 'dev')
      expect(await withoutEtcd.tryQuorate('up', 'dev')).toMatchObject({ code: 1, stderr: expect.stringContaining('first on your PATH') })
      installTooNew()
      expect(await withoutEtcd.tryQuorate('up', 'dev')).toMatchObject({ code: 1, stderr: expect.stringContaining('cannot open the data') })
      expect(mirror.server.requests).toEqual([])

      const file = join(cluster.home, 'clusters/dev/cluster.json')
      const state = JSON.parse(readFileSync(file, 'utf8'))
      state.etcdVersion.minor -= 2
      writeFileSync(file, JSON.stringify(state))
      await cluster.quorate('up', 'dev')
    })
  },
)
