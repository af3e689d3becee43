/** Runs the scripts with their system paths moved into a temporary directory, so that they reach neither the kernel nor its tools. */
import { type SpawnSyncReturns, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { parse } from 'smol-toml'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { pauseName } from '../../../linux/container-host/pause-image.js'
import { containerdWrapper } from './containerd-defaults.js'
import { kernelScripts } from './kernel-commands.js'
import { isMountedFunction } from './files.js'
import { kernelSettingsScript } from './kernel-settings.js'

let root: string

function write(path: string, content: string | Buffer = ''): void {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), content, { mode: 0o755 })
}

function runScript(script: string, ...args: string[]): SpawnSyncReturns<string> {
  const moved = script.replaceAll(/(?<=[ "])\/(?=(proc|sys|etc|lib|usr|s?bin)\b)/g, `${root}/`)
  return spawnSync('sh', ['-c', moved, 'script', ...args], { encoding: 'utf8' })
}

function run(line: string): SpawnSyncReturns<string> {
  const [name, ...args] = line.split(' ')
  return runScript(kernelScripts[name as keyof typeof kernelScripts], ...args)
}

describe.skipIf(process.platform !== 'linux')('the commands that prepare a host (need Linux)', () => {
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'quorate-preparation-'))
    write('sys/module/overlay/refcnt')
    write('proc/modules', 'overlay 212992 2 a,b, Live 0x0\n')
    write('proc/config.gz', gzipSync('CONFIG_NF_NAT=y\nCONFIG_IP_VS=m\n'))
    write('proc/sys/net/bridge/bridge-nf-call-iptables')
    write('proc/swaps', 'Filename Type Size Used Priority\n')
    write('proc/meminfo', 'SwapTotal:   0 kB\n')
    write('sbin/swapon', '#!/bin/sh\necho real "$@"\n')
  })
  afterEach(() => rmSync(root, { recursive: true }))

  it.each(['modprobe br-netfilter', 'modprobe -va overlay nf_nat', 'modprobe -- overlay index=on', 'swapoff -a', 'swapon -a'])(
    '%s succeeds, because it has nothing to change',
    (line) => expect(run(line)).toMatchObject({ status: 0, stdout: '', stderr: '' }),
  )

  it.each([
    'modprobe ip_vs',
    'modprobe -a ip_vs overlay',
    'modprobe ..',
    'modprobe overlay -vr',
    'swapoff /swap.img',
    'swapon /swap.img',
    'swapon --show -a',
  ])('%s fails, and names the outer machine', (line) => {
    expect(run(line)).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining('outer machine') })
  })

  it('lsmod lists loaded and built-in modules, but no missing one', () => {
    expect(run('lsmod').stdout).toMatch(/^Module.*\noverlay +212992 +2 a,b\nbr_netfilter .*\(built in\)\n$/)
    rmSync(join(root, 'proc/sys/net/bridge'), { recursive: true })
    expect(run('lsmod').stdout).not.toContain('br_netfilter')
    expect(run('modprobe br_netfilter').status).toBe(1)
  })

  it('swapon passes a query to the real program', () => {
    expect(run('swapon --show').stdout).toBe('real --show\n')
  })

  it("swapoff reports that the outer machine's swap stays on", () => {
    write('proc/meminfo', 'SwapTotal:   2048 kB\n')
    expect(run('swapoff -a')).toMatchObject({ status: 0, stderr: expect.stringContaining('stays on') })
  })

  it('swapon and swapoff do not pretend to change a swap area', () => {
    write('proc/swaps', 'Filename\n/swap.img file\n')
    write('etc/fstab', '/swap.img none swap sw 0 0\n')
    for (const line of ['swapoff -a', 'swapon -a']) expect(run(line)).toMatchObject({ status: 1, stdout: '' })
  })

  it('comments out only the sysctls that a host cannot set', () => {
    const kept = 'net.bridge.bridge-nf-call-iptables = 1\nnet.ipv4.conf.*.rp_filter = 2\n'
    write('etc/sysctl.d/a.conf', `kernel.pid_max = 9\n-net.core.default_qdisc=fq\n${kept}`)
    expect(runScript(`set -e\n${isMountedFunction}\n${kernelSettingsScript}`)).toMatchObject({ status: 0, stderr: '' })
    expect(readFileSync(join(root, 'etc/sysctl.d/a.conf'), 'utf8').replaceAll(/^#.*\n/gm, '')).toBe(kept)
  })

  it.each(['sandbox_image', 'sandbox'])("containerd's defaults with the key %s get the lab's settings", (key) => {
    const defaults = `${key} = 'pause:3.6'
restrict_oom_score_adj = false
enable_unprivileged_ports = false
SystemdCgroup = false
[cri.registry]
config_path = ''
[transfer]
config_path = ''`
    write('usr/bin/containerd', `#!/bin/sh\necho "${defaults}"\n`)
    const wrapper = String(containerdWrapper(false).content)
    expect(parse(runScript(wrapper, 'config', 'default').stdout)).toEqual({
      [key]: pauseName,
      restrict_oom_score_adj: true,
      enable_unprivileged_ports: true,
      SystemdCgroup: false,
      cri: { registry: { config_path: `${root}/etc/containerd/certs.d` } },
      transfer: { config_path: '' },
    })
    expect(runScript(wrapper, 'config', 'dump').stdout).toBe(`${defaults}\n`)
  })
})
