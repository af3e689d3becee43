import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { type NewHosts, reviewInotify } from './inotify-needs.js'
import { measureInotify } from './inotify-probe.js'

const roles = ['control-plane', 'control-plane', 'control-plane', 'worker', 'worker'] as const
const defaultLab: NewHosts = { hosts: roles.map((role) => ({ role })) }
const review = (stdout: string, cgroupV2: boolean, lab: NewHosts = defaultLab): Promise<string | undefined> =>
  reviewInotify(lab, { name: 'this machine', cgroupV2, run: async () => ({ stdout }) })

it.each([
  { name: 'the usual limit on cgroup v1', output: '128\n48', cgroupV2: false },
  { name: 'a raised limit on cgroup v2', output: '512\n147', cgroupV2: true },
  { name: 'a raised limit without Perl', output: '512\n', cgroupV2: true },
])('accepts $name', async ({ output, cgroupV2 }) => {
  expect(await review(output, cgroupV2)).toBeUndefined()
})

it.each([
  { name: 'the usual limit on cgroup v2', output: '128\n120', warning: /120 free .* about 107.*max_user_instances=1024/ },
  { name: 'a shortage that the hosts may survive', output: '128\n60', warning: /60 free/ },
  { name: 'the usual limit without Perl', output: '128\n', warning: /at most 128 free/ },
  { name: 'a probe that fails', output: '', warning: /cannot read fs.inotify.max_user_instances/ },
])('warns about $name', async ({ output, warning }) => {
  expect(await review(output, true)).toMatch(warning)
})

it('rejects hosts that cannot start even under a high limit, and advises a higher one', async () => {
  await expect(review('8192\n10', false)).rejects.toMatchObject({
    code: 'RuntimeMissing',
    message: expect.stringContaining('fs.inotify.max_user_instances is 8192'),
    remedy: expect.stringContaining('max_user_instances=16384'),
  })
  expect(await review('8192\n10', false, { hosts: [{ role: 'worker' }] })).toBeUndefined()
})

describe.skipIf(process.platform !== 'linux' || !existsSync('/usr/bin/perl'))('the probe (needs Linux and Perl)', () => {
  const freeWith = async (descriptors: number, wanted: number): Promise<number | undefined> => {
    const script = `ulimit -n ${descriptors}; exec "$@"`
    return (await measureInotify(async (argv) => spawnSync('sh', ['-c', script, 'sh', ...argv], { encoding: 'utf8' }), wanted))?.free
  }

  it('opens no more instances than are wanted', async () => {
    expect(await freeWith(64, 2)).toBe(2)
  })

  it('does not mistake the limit on descriptors for a shortage', async () => {
    expect(await freeWith(12, 20)).toBeUndefined()
  })
})
