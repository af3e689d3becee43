import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { isWindows } from '../../../base/testdata/windows.js'
import { clock, etcdSnapshot, flagsOf, script, standIns, storeWith } from './testdata/stand-ins.js'
import { unpackSnapshot } from './unpack.js'

function setUp(...names: string[]) {
  const programs = standIns()
  const workDir = join(scratchDirectory(), 'work')
  const warnings: string[] = []
  const members = names.map((name) => ({ name, peerUrl: `https://${name}:2380`, dataDir: join(workDir, name) }))
  const options = { programs, snapshot: etcdSnapshot(), revision: 2, members, workDir, clock, warn: (line: string) => warnings.push(line) }
  return { ...programs, options, warnings, left: () => readdirSync(workDir) }
}

describe.skipIf(isWindows)('unpacking a snapshot', () => {
  it.each([
    [['a'], 'a=https://a:2380', 'a'],
    [['a', 'b'], 'a=https://a:2380,b=https://b:2380', 'trial/data'],
  ])('builds one cluster of %j, and starts a cluster of one as it is', async (names, cluster, tried) => {
    const { options, serve, toolCalls, warnings, left } = setUp(...names)
    const served = serve(await storeWith({ '/a': '1' }), ({ flags }) => {
      expect(flags['data-dir']).toBe(join(options.workDir, 'trial/data'))
      // With this flag, etcd 3.7 starts the data of etcdctl 3.4, which the real member then cannot start.
      expect(flags).not.toHaveProperty('force-new-cluster')
      const builtWith = flagsOf(readFileSync(join(options.workDir, 'trial/data/member/wal/0.wal'), 'utf8'))
      expect(builtWith).toMatchObject({ 'initial-cluster': 'a=https://a:2380', 'data-dir': join(options.workDir, tried) })
    })
    await Promise.all([served, unpackSnapshot(options)])
    expect(toolCalls().slice(0, names.length)).toEqual(
      options.members.map(({ name, peerUrl, dataDir }) => ({
        name,
        'initial-advertise-peer-urls': peerUrl,
        'data-dir': dataDir,
        'initial-cluster': cluster,
        'initial-cluster-token': toolCalls()[0]?.['initial-cluster-token'],
        'skip-hash-check': 'true',
      })),
    )
    expect([left(), warnings]).toEqual([names, []])
  })

  it("starts the member's own data for a first write, under its name and URL", async () => {
    const { options, serve, left } = setUp('a')
    const run = vi.fn((client) => client.prove())
    const firstStart = { clientUrl: 'https://a:2379', run }
    const [{ flags }] = await Promise.all([serve(await storeWith({ '/a': '1' })), unpackSnapshot({ ...options, firstStart })])
    expect(flags).toMatchObject({ name: 'a', 'data-dir': options.members[0].dataDir, 'advertise-client-urls': 'https://a:2379' })
    expect([run.mock.calls.length, flags['listen-client-urls'], left()]).toEqual([1, expect.stringContaining('127.0.0.1'), ['a']])
  })

  it('warns if there is no etcd to try, and never repeats a cluster token', async () => {
    const { options, restoreTool, toolCalls, warnings, left } = setUp('a')
    for (const _ of [1, 2]) await unpackSnapshot({ ...options, programs: { etcd: undefined, restoreTool } })
    expect(warnings[0]).toContain('could not be tried')
    expect(new Set(toolCalls().map((flags) => flags['initial-cluster-token'])).size).toBe(2)
    expect(left()).toEqual(['a'])
  })

  it('fails if etcd does not start the data', async () => {
    const { options, etcd, left } = setUp('a')
    script(etcd, 'echo "member unknown" >&2')
    const error = { code: 'RestoreFailed', message: expect.stringMatching(/etcd cannot start the data that .*member unknown/) }
    await expect(unpackSnapshot(options)).rejects.toMatchObject(error)
    expect(left()).toEqual(['a'])
  })

  it('fails if etcd starts without the data', async () => {
    const { options, serve } = setUp('a')
    await expect(Promise.all([serve(await storeWith({})), unpackSnapshot(options)])).rejects.toThrow('revision 1 instead of 2')
  })

  it.each([
    ['Error: unknown flag\\nUse --help\\n', 'Error: unknown flag', 'Check the snapshot'],
    ['log Error: no\\npanic: bad page\\ngoroutine 1\\n', 'panic: bad page', 'Check the snapshot'],
    ['one\\ntwo\\nno space left on device\\n', 'no space left on device', 'Free up disk space'],
    ['', 'it exited with 3', 'Check the snapshot'],
  ])('reports the cause in a failed tool\'s output "%s"', async (output, reason, advice) => {
    const { options, restoreTool, left } = setUp('a')
    script(restoreTool, `printf '${output}' >&2; exit 3`)
    const message = `"${restoreTool} snapshot restore" failed: ${reason}`
    await expect(unpackSnapshot(options)).rejects.toMatchObject({ code: 'RestoreFailed', message, remedy: expect.stringContaining(advice) })
    expect(left()).toEqual([])
  })
})
