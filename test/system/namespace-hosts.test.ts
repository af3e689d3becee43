/** The namespace hosts of the product, without the test harness around them. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { realClock } from '../../src/base/real-clock.js'
import { Cgroups } from '../../src/local/linux/namespaces/cgroups.js'
import { Fabric } from '../../src/local/linux/namespaces/fabric.js'
import { Host, type HostSpec } from '../../src/local/linux/namespaces/host.js'
import { findProgram, missingForHosts } from '../../src/local/linux/namespaces/needs.js'
import { packageLayer } from '../../src/local/linux/namespaces/package-layer.js'
import { recordedProcess } from '../../src/local/linux/namespaces/process-record.js'
import { mustRun } from '../support/hosts/shell.js'

const why = missingForHosts()[0]?.cause ?? (existsSync('/lib/systemd/systemd') ? undefined : 'needs systemd')
const clock = realClock()
const soon = { timeout: 50_000, interval: 50 }

/** The files of a package layer. To a host they are no different from those of the machine, which a test must not change. */
const privateFiles = [
  '/root/.ssh/id_ed25519',
  '/home/ada/notes',
  '/data/customers',
  '/var/log/auth.log',
  '/var/lib/docker/volume',
  '/var/spool/cron/crontabs/root',
  '/etc/ssh/ssh_host_test_key.pub',
  '/etc/cron.d/backup',
  '/etc/crypttab',
  '/etc/kubernetes/admin.conf',
  '/etc/systemd/system/multi-user.target.wants/private.service',
  '/usr/lib/systemd/system/kubelet.service',
  '/opt/quorate-home/cluster.json',
]

describe.skipIf(why !== undefined)(`namespace hosts of the product${why ? ` (${why})` : ''}`, { timeout: 60_000 }, () => {
  let dir: string
  let host: Host
  let before: string
  // Each call makes new handles, as a later command does.
  const fabric = () => new Fabric({ dir: join(dir, 'fabric'), clock, bound: true })
  const handle = (spec: Partial<HostSpec> = {}) =>
    new Host(fabric(), {
      name: 'one',
      dir: join(dir, spec.name ?? 'one'),
      number: 1,
      init: 'systemd',
      root: { layer: join(dir, 'layer') },
      binds: [{ source: join(dir, 'bound'), target: '/opt/new/bound', readOnly: true }],
      hide: ['/opt/quorate-home'],
      ...spec,
    })
  const put = (path: string, text: string, mode = 0o644) => {
    mkdirSync(dirname(join(dir, path)), { recursive: true })
    writeFileSync(join(dir, path), text, { mode })
  }
  /** Other tests mount file systems at the same time, so only the mounts of this test count. */
  const machineState = () =>
    mustRun([
      'sh',
      '-c',
      `ip -br link; ip route; ip rule; grep -F "$1" /proc/self/mounts; cd /proc/sys
      cat kernel/hostname kernel/core_pattern kernel/pid_max fs/file-max fs/nr_open fs/protected_* net/ipv4/ip_forward vm/swappiness`,
      'sh',
      dir.slice(-6),
    ])

  beforeAll(async () => {
    dir = mkdtempSync('/var/tmp/quorate a,b:c-')
    for (const path of privateFiles) put(`layer${path}`, 'private')
    put('layer/etc/application/key', 'private', 0o600)
    put('layer/etc/application/config', 'public')
    put('layer/etc/shadow', 'root:$y$hash:20000:0:99999:7:::\n', 0o600)
    put('bound', 'from the machine')
    before = await machineState()
    await fabric().start()
    host = handle()
    await host.setPeers([{ name: 'two', ip: '10.89.0.11' }])
    await host.boot()
  })
  afterAll(async () => {
    await host?.remove()
    await fabric().stop()
    rmSync(dir, { recursive: true })
  })

  it('is found by another handle, which boots nothing again', async () => {
    const pids = [fabric().pid, host.pid]
    await fabric().start()
    await handle().boot()
    expect([fabric().pid, handle().pid]).toEqual(pids)
    expect(await handle().must(['hostname'])).toBe('one\n')
  })

  it('runs commands in /root with a clean environment, and passes on their exit codes', () => {
    const [file = '', ...args] = host.command(['sh', '-c', 'echo "$PWD $HOME $OUTER"; exit 7'])
    expect(spawnSync(file, args, { encoding: 'utf8', env: { OUTER: 'set' } })).toMatchObject({ status: 7, stdout: '/root /root \n' })
  })

  it("hides the machine's private data", async () => {
    const paths = [...privateFiles, dir, '/etc/application/key', '/etc/application/config']
    expect((await host.exec(['ls', '-d', ...paths])).stdout).toBe('/etc/application/config\n')
    expect(await host.read('/etc/shadow')).toBe('root:*:20000:0:99999:7:::\n')
    expect(await host.must(['stat', '-c', '%a', '/', '/var/tmp'])).toBe('755\n1777\n')
  })

  it("has no access to the machine's kernel settings, clock, modules or read-only binds", async () => {
    expect((await host.exec(['test', '-w', '/proc/sys/vm/swappiness'])).code).toBe(1)
    expect((await host.exec(['test', '-w', '/opt/new/bound'])).code).toBe(1)
    expect(await host.read('/opt/new/bound')).toBe('from the machine')
    const [sysModule, sysTime] = [1n << 16n, 1n << 25n]
    for (const pid of ['1', 'self']) {
      const [, bounding] = /CapBnd:\s*(\w+)/.exec(await host.read(`/proc/${pid}/status`)) ?? []
      expect(BigInt(`0x${bounding}`) & (sysModule | sysTime)).toBe(0n)
    }
  })

  it('resolves symbolic links inside the host', async () => {
    await host.must(['ln', '-s', join(dir, 'bound'), '/root/link'])
    await expect(host.read('/root/link')).rejects.toMatchObject({ code: 'ProgramFailed' })
    await host.write('/root/link', 'from the host', 0o640)
    expect(await host.must(['stat', '-c', '%a %s', '/root/link'])).toBe('640 13\n')
    expect(readFileSync(join(dir, 'bound'), 'utf8')).toBe('from the machine')
  })

  it("replaces its peers in /etc/hosts and keeps the user's lines", async () => {
    expect(await host.read('/etc/hosts')).toContain('10.89.0.11 two')
    await host.must(['sh', '-c', 'echo 10.0.0.1 mine >> /etc/hosts'])
    await host.setPeers([{ name: 'three', ip: '10.89.0.12' }])
    expect((await host.read('/etc/hosts')).match(/one|two|three|mine/g)).toEqual(['mine', 'one', 'three'])
  })

  it('pauses and resumes', async () => {
    await host.pause()
    expect(handle().paused).toBe(true)
    await expect(host.exec(['true'])).rejects.toThrow('host one is paused')
    await handle().resume()
    expect(host.paused).toBe(false)
    await host.must(['systemctl', 'list-jobs'])
  })

  it('starts again after a reboot, and stays off after a power-off', async () => {
    const { pid } = host
    await host.exec(['systemctl', 'reboot'])
    await vi.waitFor(() => expect([pid, undefined]).not.toContain(host.pid), soon)
    await host.boot()
    expect(await host.read('/root/link')).toBe('from the host')
    await host.exec(['systemctl', 'poweroff'])
    const supervisor = join(dir, 'one/supervisor.pid')
    await vi.waitFor(() => expect(recordedProcess(supervisor)).toBeUndefined(), soon)
    expect(host.running).toBe(false)
  })

  it('stops its units when it shuts down, even if paused, and keeps its journal', async () => {
    await host.boot()
    await host.must(['systemd-run', '--service-type=exec', '-p', 'ExecStopPost=/bin/touch /root/stopped', 'sleep', 'infinity'])
    await host.pause()
    await handle().shutDown()
    expect(host.running).toBe(false)
    expect(existsSync(host.diskPath('/root/stopped'))).toBe(true)
    expect(await mustRun(['journalctl', '-D', host.journalDirectory, '-o', 'cat', '-t', 'systemd-journald'])).toContain('Journal started')
  })

  it('says why a boot failed, and leaves nothing running', async () => {
    const broken = handle({ name: 'broken', number: 2, root: { stock: join(dir, 'layer') } })
    await expect(broken.boot()).rejects.toMatchObject({ code: 'HostNotMade', message: expect.stringContaining('did not boot') })
    expect(broken.cgroups.paths.filter((path) => existsSync(path))).toEqual([])
    await expect(handle({ name: 'broken', root: { stock: dir } }).boot()).rejects.toThrow('is not the root directory')
  })

  it('leaves the machine as it found it, even if removed while paused', async () => {
    const last = handle({ init: 'reaper' })
    await last.boot()
    await last.pause()
    await last.remove()
    await fabric().stop()
    expect(fabric().pid).toBeUndefined()
    const groups = [...last.cgroups.paths, ...new Cgroups(join(dir, 'fabric/fabric')).paths]
    expect([join(dir, 'one'), ...groups].filter((path) => existsSync(path))).toEqual([])
    expect(await machineState()).toBe(before)
  })

  it('needs no package layer if the machine has every program', async () => {
    const needs = [{ program: '/bin/sh', package: 'dash' }]
    expect(await packageLayer({ cacheDir: dir, needs, offline: true, progress: () => undefined })).toBeUndefined()
  })

  it('does without an optional program when it is offline, and says so', async () => {
    const needs = [{ program: 'quorate-absent', package: 'absent', isOptional: true }]
    const progress = vi.fn()
    expect(await packageLayer({ cacheDir: dir, needs, offline: true, progress })).toBeUndefined()
    expect(progress.mock.calls).toEqual([[expect.stringMatching(/^Continuing without optional packages .*: absent$/)]])
  })

  it.skipIf(findProgram('apt-get') === undefined)('lists the packages to install when it is offline, and builds nothing', async () => {
    const cacheDir = join(dir, 'cache')
    mkdirSync(cacheDir)
    const needs = ['sh', 'quorate-absent'].map((program) => ({ program, package: `${program}-package` }))
    await expect(packageLayer({ cacheDir, needs, offline: true, progress: () => undefined })).rejects.toMatchObject({
      code: 'RuntimeMissing',
      remedy: expect.stringMatching(/: sudo apt-get install quorate-absent-package$/),
    })
    expect(readdirSync(cacheDir)).toEqual([])
  })
})
