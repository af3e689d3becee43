/** Tests and restores snapshots of a local cluster with the installed etcd, and with restore tools that do not work. */
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { findEtcdPrograms } from '../../src/adm/etcd/programs/programs.js'
import { script } from '../../src/adm/etcd/programs/testdata/stand-ins.js'
import { restoreToolsMissing } from '../../src/adm/etcd/testdata/member-machine.js'
import { findProgram } from '../../src/base/node/find-program.js'
import { sh } from '../../src/base/shell-word.js'
import { scratchDirectory } from '../../src/base/testdata/scratch.js'
import { command, type TestCluster, upCluster } from '../support/cluster.js'
import { run } from '../support/programs.js'

describe.skipIf(restoreToolsMissing !== undefined)(
  `etcd's programs (skipped: ${restoreToolsMissing ?? 'no'})`,
  { timeout: 240_000 },
  () => {
    let cluster: TestCluster
    let file: string
    beforeAll(async () => {
      cluster = await upCluster('tools', '--etcd=stacked', '--control-planes=1', '--workers=1')
      await cluster.kubectl('create', 'deployment', 'web', '--image=web')
      file = join(cluster.home, 'backup.db')
      await cluster.quorate('etcd', 'snapshot', 'save', file)
    }, 240_000)
    afterAll(() => cluster?.remove())

    const etcd = (env: Record<string, string>, ...args: string[]) =>
      run(process.execPath, [command, 'etcd', ...args], {
        env: { QUORATE_HOME: cluster.home, KUBECONFIG: cluster.kubeconfig, ...env },
        timeoutMs: 200_000,
      })

    /** Returns the variables that select the installed etcd, with an etcdutl next to it that runs `after` once it has restored. */
    function withTool(after: string) {
      const dir = scratchDirectory()
      const { etcd: installed = '', restoreTool } = findEtcdPrograms()
      symlinkSync(installed, join(dir, 'etcd'))
      const dataDir = 'for word; do case $word in --data-dir=*) data=$(echo "$word" | cut -d = -f 2) ;; esac; done'
      script(join(dir, 'etcdutl'), `${sh`${restoreTool}`} "$@" || exit\n[ "$1" = version ] && exit\n${dataDir}\n${after}`)
      return { QUORATE_ETCD: join(dir, 'etcd') }
    }
    const damage = 'echo damaged > "$data"/member/snap/db'

    it('tests a backup, and leaves nothing behind', async () => {
      const env = { TMPDIR: scratchDirectory() }
      const { stdout } = await etcd(env, 'snapshot', 'test', file, '-c', 'tools', '-o', 'json')
      const { revision } = JSON.parse(await cluster.quorate('etcd', 'snapshot', 'status', file, '-o', 'json'))
      expect(JSON.parse(stdout)).toMatchObject({
        file,
        store: 'etcd',
        revision,
        objects: { namespaces: 4, nodes: 2, services: 1, deployments: 1 },
      })
      expect((await etcd(env, 'snapshot', 'test', file)).stdout).toMatch(/revision \d+.*\nnodes +2\n.*passed the test/s)
      expect(readdirSync(env.TMPDIR).filter((name) => name.startsWith('quorate-snapshot'))).toEqual([])
    })

    it.each([[[]], [['--skip-hash-check']]])('fails the test of a truncated backup with %j', async (flags) => {
      const truncated = join(scratchDirectory(), 'truncated.db')
      writeFileSync(truncated, readFileSync(file).subarray(0, 20_000))
      const result = await etcd({}, 'snapshot', 'test', truncated, '-o', 'json', ...flags)
      expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('"SnapshotUnusable"') })
    })

    it('restores with the tool next to its etcd, and only if etcd starts the result', async () => {
      await cluster.kubectl('create', 'configmap', 'later')
      const restore = ['snapshot', 'restore', file, '-c', 'tools', '--force']
      expect(await etcd(withTool(damage), ...restore)).toMatchObject({ code: 1, stderr: expect.stringContaining('cannot start the data') })
      expect(await cluster.kubectl('get', 'configmaps')).toContain('later')
      expect(await etcd({}, ...restore)).toMatchObject({ code: 0 })
      expect(await cluster.kubectl('get', 'configmaps')).not.toContain('later')
    })

    it('fails a dry run of recover wherever the recovery would fail', async () => {
      await cluster.quorate('kill', 'cp-1')
      const dryRun = ['recover', '-c', 'tools', '--dry-run']
      const path = join(scratchDirectory(), 'bin')
      mkdirSync(path)
      for (const name of ['etcd', 'ps']) symlinkSync(findProgram(name) ?? name, join(path, name))
      script(join(path, 'etcdctl'), 'echo "etcdctl version: 3.7.0"')
      expect(await etcd({ PATH: path }, ...dryRun)).toMatchObject({ code: 1, stderr: expect.stringContaining('etcdutl') })
      expect(await etcd(withTool(damage), ...dryRun)).toMatchObject({ code: 1, stderr: expect.stringContaining('cannot start the data') })
      expect(await etcd(withTool('true'), ...dryRun)).toMatchObject({ code: 0, stdout: expect.stringContaining('Would recover') })
      expect(await cluster.tryQuorate('etcd', 'health')).toMatchObject({ code: 1 })
    })
  },
)
