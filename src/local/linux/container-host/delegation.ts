/**
 * Gets cgroups for a node without root, as a delegated scope of the user's systemd manager (https://systemd.io/CGROUP_DELEGATION/). systemd
 * leaves the cgroups in the scope alone, and removes them when the last process exits.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { posix } from 'node:path'
import { spawnSync } from '../../../base/node/child-process.js'
import { quotedWord } from '../../../base/shell-word.js'
import type { Need } from '../need.js'

/** The cgroup in which systemd creates the user's scopes, or the reason why it cannot. */
export type Delegation = { readonly slice: string } | Need

const mountPoint = '/sys/fs/cgroup'
const controllers = ['cpu', 'memory', 'pids']
/** systemd-run has shorter time limits of its own. */
const probeTimeoutMs = 120_000
const probeScript = `set -e
group=$(sed -n 's/^0:://p' /proc/self/cgroup)
echo "$group"
cat "${mountPoint}$group/cgroup.controllers"`

/** Starts a short-lived scope, because only that shows which controllers a scope gets. */
export function probeDelegation(): Delegation {
  if (!existsSync(`${mountPoint}/cgroup.controllers`))
    return { cause: 'this machine uses cgroup v1', remedy: 'boot with systemd.unified_cgroup_hierarchy=1' }
  if (!existsSync('/run/systemd/system')) return { cause: 'this machine does not run systemd', remedy: 'use a machine with systemd' }
  const [program, ...args] = inScope(scopeName('probe'), ['sh'])
  return delegationOf(spawnSync(program, args, { input: probeScript, encoding: 'utf8', timeout: probeTimeoutMs }))
}

export function delegationOf(probe: { status: number | null; stdout: string; stderr: string; error?: Error }): Delegation {
  if (probe.status !== 0)
    return {
      cause: `"systemd-run --user" failed (${probe.stderr?.trim().split('\n')[0] || probe.error?.message || 'no output'})`,
      remedy: 'install dbus-user-session and log in as this user without su or sudo',
    }
  const [group = '', available = ''] = probe.stdout.split('\n')
  const missing = controllers.filter((name) => !available.split(' ').includes(name))
  if (missing.length === 0) return { slice: posix.dirname(group) }
  return {
    cause: `systemd does not delegate these cgroup controllers to you: ${missing.join(', ')}`,
    remedy: `add "Delegate=${controllers.join(' ')}" under [Service] with "sudo systemctl edit user@.service" and reboot`,
  }
}

/** Returns the cgroup for a new scope, or undefined without delegation. */
export function delegatedCgroup(cluster: string): string | undefined {
  const delegation = probeDelegation()
  return 'slice' in delegation ? posix.join(delegation.slice, scopeName(cluster)) : undefined
}

/** Each start gets a new name, because systemd removes the previous scope asynchronously. */
function scopeName(name: string): string {
  return `quorate-${name}-${randomBytes(4).toString('hex')}.scope`
}

/** Returns a command that keeps its process ID. Newer versions of systemd-run expand variables, so `argv` must have no dollar sign. */
export function inScope(cgroup: string, argv: readonly string[]): [string, ...string[]] {
  // su and cron do not set this variable, although the user's manager may be running.
  const runtimeDir = `XDG_RUNTIME_DIR=${process.env.XDG_RUNTIME_DIR || `/run/user/${process.getuid?.()}`}`
  const options = ['--user', '--scope', '--quiet', '--collect', '--property=Delegate=yes', `--unit=${posix.basename(cgroup)}`]
  return ['env', runtimeDir, 'systemd-run', ...options, '--', ...argv]
}

/** Returns a script that runs `argv` in a child of the scope, because a cgroup with processes cannot pass controllers to its children. */
export function scopeScript(cgroup: string, argv: readonly string[], mount = mountPoint): string {
  return `set -e
scope=${quotedWord(mount + cgroup)}
mkdir "$scope/node"
echo 0 > "$scope/node/cgroup.procs"
echo ${controllers.map((name) => `+${name}`).join(' ')} > "$scope/cgroup.subtree_control"
exec ${argv.map((word) => quotedWord(word)).join(' ')}
`
}
