import { mkdirSync, mkdtempSync, readlinkSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { defaultCluster } from '../config/defaults.js'
import { type NodeFiles, nodeFiles } from '../machine/node-files.js'
import { timersPhase } from './phase.js'
import { type Task, unitPath } from './task.js'
import { installTimers, removeTimers } from './units.js'

const task: Task = { name: 'tidy', description: 'Tidy up', timer: ['OnActiveSec=5min'], service: ['Nice=10'], run: async () => undefined }
const launcher = { node: '/usr/bin/node', entry: '/opt/quorate.js' }
const [service, timer] = [unitPath('tidy', 'service'), unitPath('tidy', 'timer')]

function host({ systemd = true, rootfs = false } = {}) {
  const root = mkdtempSync(join(tmpdir(), 'quorate-timers-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, 'etc/systemd/system'), { recursive: true })
  if (systemd) mkdirSync(join(root, 'run/systemd/system'), { recursive: true })
  const real = nodeFiles(root)
  const files: NodeFiles = { ...real, locate: (path) => (path === '/run' && !rootfs ? path : real.locate(path)) }
  const calls: string[] = []
  return { root, files, calls, run: async (_: string, args: readonly string[]) => void calls.push(args.join(' ')) }
}

describe('the units of a task', () => {
  it('are installed once, however often that is repeated', async () => {
    const { files, calls, run } = host()
    await installTimers([task], files, { ...launcher, entry: '/old.js' }, run)
    await installTimers([task], files, launcher, run)

    expect(files.list('/etc/systemd/system')).toEqual(['quorate-auto-tidy.service', 'quorate-auto-tidy.timer'])
    expect(files.read(service)).toContain('ExecStart=/usr/bin/node /opt/quorate.js run-task tidy\n')
    expect(files.read(timer)).toContain('[Timer]\nOnActiveSec=5min\n')
    expect(calls.at(-1)).toBe('enable --now quorate-auto-tidy.timer')
  })

  it('are stopped and removed', async () => {
    const { files, calls, run } = host()
    await installTimers([task], files, launcher, run)
    await removeTimers([task], files, run)

    expect(files.list('/etc/systemd/system')).toEqual([])
    expect(calls).toContain('stop quorate-auto-tidy.timer quorate-auto-tidy.service')
  })

  it('do not reach the running systemd with --rootfs', async () => {
    const { root, files, calls, run } = host({ rootfs: true })
    await installTimers([task], files, launcher, run)
    await removeTimers([task], files, run)

    expect(calls).toEqual([`enable --root=${root}/ quorate-auto-tidy.timer`])
    expect(files.exists(timer)).toBe(false)
  })

  it('stay masked', async () => {
    const { files, calls, run } = host()
    symlinkSync('/dev/null', files.locate(timer))
    await installTimers([task], files, launcher, run)

    expect(readlinkSync(files.locate(timer))).toBe('/dev/null')
    expect(calls).toEqual([])
  })

  it("never delete an administrator's unit", async () => {
    const { files, calls, run } = host()
    vi.spyOn(console, 'error').mockReturnValue()
    files.write(timer, 'mine')
    await removeTimers([task], files, run)
    expect(calls).toEqual([])
    await installTimers([task], files, launcher, run)

    expect(files.list('/etc/systemd/system').map((name) => files.read(`/etc/systemd/system/${name}`))).toContain('mine')
  })
})

describe('the timers phase', () => {
  async function printed(files: NodeFiles, featureGates: Record<string, boolean>, dryRun = false): Promise<string> {
    const lines: string[] = []
    await timersPhase(() => defaultCluster({ featureGates }), [task]).run?.({ files, launcher, dryRun, print: (line) => lines.push(line) })
    expect(files.exists(timer)).toBe(false)
    return lines.join('\n')
  }

  it.each([{ CompactNodes: true }, { ControlPlaneTimers: false }])('does nothing with %o', async (gates) => {
    expect(await printed(host().files, gates as Record<string, boolean>)).toBe('')
  })

  it('changes nothing in a dry run', async () => {
    expect(await printed(host().files, {}, true)).toBe('[dryrun] Would install and start quorate-auto-tidy.timer')
  })

  it('prints the commands to schedule on a host without systemd', async () => {
    expect(await printed(host({ systemd: false }).files, {})).toMatch(/no systemd.*\n.*quorate.js run-task tidy/)
  })
})
