/** Checks the requirements for running hosts in namespaces. package-layer.ts checks the programs that run inside the hosts. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseMountInfo } from '../../../base/mount-info.js'
import { readIfPresent } from '../../../base/node/files.js'
import { systemPath } from '../../command-host.js'
import { type Need, bootPrograms, bridgeFilterNeeds, programNeeds } from '../need.js'

/** The facts that the checks use. Tests pass their own. */
export interface HostsMachine {
  readonly os: NodeJS.Platform
  readonly isRoot: boolean
  exists(path: string): boolean
  read(path: string): string | undefined
}

const thisMachine = (): HostsMachine => ({
  os: process.platform,
  isRoot: process.getuid?.() === 0,
  exists: existsSync,
  read: readIfPresent,
})

const programs = ['bash', 'find', 'flock', ...bootPrograms, 'setpriv']

/** Returns the file of a program in the system's directories. An absolute name is checked as it is. */
export function findProgram(name: string, exists: (path: string) => boolean = existsSync): string | undefined {
  return (name.startsWith('/') ? [name] : systemPath.split(':').map((dir) => join(dir, name))).find((file) => exists(file))
}

/** Returns a name that runs the program whatever the caller's PATH is. */
export function programFile(name: string): string {
  return findProgram(name) ?? name
}

/** Returns everything that the machine lacks, or an empty list. With `stock`, the hosts do not use the machine's root file system. */
export function missingForHosts({ stock = false }: { stock?: boolean } = {}, machine: HostsMachine = thisMachine()): Need[] {
  if (machine.os !== 'linux') return [{ cause: 'hosts require Linux', remedy: 'Run Quorate on Linux, or use --runtime process.' }]
  const needs: Need[] = []
  if (!machine.isRoot) needs.push({ cause: 'hosts require root', remedy: 'Run this command with sudo.' })
  const absent = programs.filter((name) => findProgram(name, machine.exists) === undefined)
  needs.push(...programNeeds(absent, machine.read))
  // A host cannot load kernel modules, because they would stay loaded on the machine.
  if (!/\soverlay$/m.test(machine.read('/proc/filesystems') ?? ''))
    needs.push({ cause: 'the overlay kernel module is not loaded', remedy: 'sudo modprobe overlay' })
  needs.push(...bridgeFilterNeeds(machine.exists))
  const mounts = parseMountInfo(machine.read('/proc/self/mountinfo') ?? '')
  if (!mounts.some(({ path, type }) => /^cgroup2?$/.test(type) && path.startsWith('/sys/fs/cgroup')))
    needs.push({ cause: 'no cgroup file system is mounted', remedy: 'sudo mount -t cgroup2 cgroup2 /sys/fs/cgroup' })
  // An overlay does not show the file systems that are mounted below its lower layer.
  const separate = ['/etc', '/usr', '/var', '/var/lib'].filter((dir) => mounts.some(({ path }) => path === dir))
  if (!stock && separate.length > 0)
    needs.push({
      cause: `hosts start from the root file system of this machine, which does not contain ${separate.join(' or ')}`,
      remedy: 'Create a root directory with debootstrap, and pass it with --host-root and --no-init.',
    })
  return needs
}

/** Returns a prefix that keeps a program and its children from setting the machine's clock and from loading or removing kernel modules. */
export function withoutMachineCapabilities(): string[] {
  const dropped = '-sys_time,-sys_module'
  return [programFile('setpriv'), `--bounding-set=${dropped}`, `--inh-caps=${dropped}`]
}
