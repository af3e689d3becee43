/** Checks the requirements of `quorate up --runtime cri`, and reports all unmet ones together. */
import { accessSync, constants, existsSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { memoryControllerRemedy, missingControllers } from '../../base/cgroup-controllers.js'
import { QuorateError } from '../../base/errors.js'
import { spawnSync } from '../../base/node/child-process.js'
import { cniPlugins, installHint, systemFamily } from '../../base/node/install-advice.js'
import { readIfPresent } from '../../base/node/files.js'
import { sh } from '../../base/shell-word.js'
import { type Warning, warning } from '../../base/warning.js'
import { systemPath } from '../command-host.js'
import type { Platform } from '../home/platform.js'
import { type Delegation, probeDelegation } from './container-host/delegation.js'
import { idsNeeded, type Owner, subordinateRange } from './container-host/id-maps.js'
import { type Need, bootPrograms, bridgeFilterNeeds, programNeeds, rejectNeeds } from './need.js'

/** The facts about the machine that the checks use. Tests pass their own. */
export interface ContainerMachine {
  readonly os: NodeJS.Platform
  readonly isRoot: boolean
  readonly user: Owner
  hasProgram(name: string): boolean
  readonly hasCniPlugins: boolean
  read(path: string): string | undefined
  /** Returns whether this user can create a user namespace with a network namespace inside it. */
  canMakeNamespaces(): boolean
  /** Whether this user can open /dev/net/tun, which slirp4netns needs. */
  canOpenTun(): boolean
  delegation(): Delegation
}

const programs = ['containerd', 'ctr', 'runc', 'nft', 'conntrack', ...bootPrograms]
const rootlessPrograms = ['newuidmap', 'newgidmap']

export function missingNeeds(machine: ContainerMachine): Need[] {
  if (machine.os !== 'linux')
    return [{ cause: 'containers require Linux', remedy: 'Run Quorate on Linux, or use --runtime process on this host.' }]
  const names = [...programs, ...(machine.isRoot ? [] : rootlessPrograms)].filter((program) => !machine.hasProgram(program))
  if (!machine.hasCniPlugins) names.push(cniPlugins)
  const needs = programNeeds(names, machine.read)
  return machine.isRoot ? needs : [...needs, ...rootlessNeeds(machine)]
}

function rootlessNeeds(machine: ContainerMachine): Need[] {
  const needs: Need[] = []
  const { name } = machine.user
  const without = (['uid', 'gid'] as const).filter((kind) => !subordinateRange(machine.read(`/etc/sub${kind}`) ?? '', machine.user))
  if (without.length > 0) {
    const range = `100000-${100_000 + idsNeeded - 1}`
    needs.push({
      cause: `user ${name} has no range of ${idsNeeded} subordinate IDs in ${without.map((kind) => `/etc/sub${kind}`).join(' and ')}`,
      remedy: `sudo usermod ${without.map((kind) => `--add-sub${kind}s ${range}`).join(' ')} ${sh`${name}`}`,
    })
  }
  if (!machine.canMakeNamespaces())
    needs.push({ cause: 'unprivileged users cannot create user namespaces', remedy: namespaceRemedy(machine) })
  // The pod network loads this module itself, but only root can.
  return [...needs, ...bridgeFilterNeeds((path) => machine.read(path) !== undefined)]
}

/** The sysctls with which distributions forbid user namespaces, each with the forbidding and the permitting value. */
const guards = [
  ['kernel.apparmor_restrict_unprivileged_userns', '1', '0'],
  ['kernel.unprivileged_userns_clone', '0', '1'],
  ['user.max_user_namespaces', '0', '15000'],
] as const

function namespaceRemedy({ read }: ContainerMachine): string {
  const set = guards.filter(([setting, forbids]) => read(`/proc/sys/${setting.replaceAll('.', '/')}`)?.trim() === forbids)
  if (set.length === 0) return 'Run this command as root. If Quorate runs in a container, allow that container to create user namespaces.'
  return `sudo sysctl -w ${set.map(([setting, , allows]) => `${setting}=${allows}`).join(' ')}`
}

/** Throws QuorateError that names everything that is missing. */
export function checkContainerNeeds(machine: ContainerMachine): void {
  const alternatives =
    '\nTo run the nodes in Docker instead, create a cluster with `quorate up --driver docker`.' +
    '\nTo run without containers, use --runtime process or --runtime sim.'
  rejectNeeds('--runtime cri cannot run containers on this host', missingNeeds(machine), alternatives)
}

/** Returns an error for each reason why pods could exceed their limits on this machine. */
export function unenforcedLimits(machine: ContainerMachine): QuorateError[] {
  const errors: QuorateError[] = []
  const delegation = machine.isRoot ? undefined : machine.delegation()
  if (delegation && 'cause' in delegation)
    errors.push(
      new QuorateError('RuntimeMissing', `CPU, memory and process limits are not enforced without root, because ${delegation.cause}`, {
        remedy: `To enforce them, ${delegation.remedy}, or create the cluster as root.`,
      }),
    )
  if (missingControllers(machine).includes('memory'))
    errors.push(
      new QuorateError('RuntimeMissing', 'memory limits do not work, because the memory cgroup controller is disabled', {
        remedy: memoryControllerRemedy,
      }),
    )
  return errors
}

/** Returns an error if pods cannot get outbound network access on this machine. */
export function missingEgress(machine: ContainerMachine): QuorateError[] {
  const because = (cause: string, remedy: string): QuorateError[] => [
    new QuorateError('RuntimeMissing', `pods have no outbound network access, because ${cause}`, { remedy }),
  ]
  if (!machine.hasProgram('slirp4netns'))
    return because('slirp4netns is not installed', `Install it${installHint(systemFamily(machine.os, machine.read), 'slirp4netns')}.`)
  return machine.canOpenTun() ? [] : because('you cannot open /dev/net/tun', 'Ask for read and write access to that device.')
}

export function containerWarnings(machine: ContainerMachine): Warning[] {
  const { name } = machine.user
  if (machine.isRoot || machine.read(`/var/lib/systemd/linger/${name}`) !== undefined || 'cause' in machine.delegation()) return []
  const text = sh`systemd stops the node when your last session ends. To keep it running, run: sudo loginctl enable-linger ${name}`
  // Rootless engines depend on the session in the same way.
  return [warning(text, { sameAs: 'kind' })]
}

/** Adds the system directories to a PATH, because not every user's PATH has them. */
export function programPath(path = ''): string {
  const directories = `${path}:${systemPath}`.split(':').filter((dir) => dir !== '')
  return [...new Set(directories)].join(':')
}

export const cniDirectories = ['/opt/cni/bin', '/usr/lib/cni', '/usr/libexec/cni']

export function cniDirectory(): string | undefined {
  return cniDirectories.find((dir) => ['bridge', 'host-local', 'loopback'].every((plugin) => existsSync(join(dir, plugin))))
}

export function thisContainerMachine({ os }: Platform): ContainerMachine {
  const { username: name, uid: id } = userInfo()
  const env = { ...process.env, PATH: programPath(process.env.PATH) }
  return {
    os,
    isRoot: id === 0,
    user: { name, id },
    hasCniPlugins: cniDirectory() !== undefined,
    read: readIfPresent,
    hasProgram: (program) => env.PATH.split(':').some((dir) => existsSync(join(dir, program))),
    canMakeNamespaces: () => spawnSync('unshare', ['--user', '--map-root-user', '--net', 'true'], { env, stdio: 'ignore' }).status === 0,
    canOpenTun,
    delegation: probeDelegation,
  }
}

function canOpenTun(): boolean {
  try {
    accessSync('/dev/net/tun', constants.R_OK | constants.W_OK)
    return true
  } catch {
    return false
  }
}
