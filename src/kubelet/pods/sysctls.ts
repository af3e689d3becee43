import type { Pod } from '../../api/types/core-v1.js'
import type { PodFailure } from './status.js'

/** A pod may set upstream's safe sysctls (for kernel 4.15 and later) and those in allowedUnsafeSysctls, whose patterns can end in `*`. */
const safe = [
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.ping_group_range',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_slow_start_after_idle',
  'net.ipv4.tcp_notsent_lowat',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_wmem',
]
const ofIpc = /^(kernel\.(shm|msg|sem)|fs\.mqueue\.)/
/** The patterns of all sysctls that a kubelet can be configured to allow. */
export const namespacedSysctls: readonly string[] = [
  'kernel.shm*',
  'kernel.msg*',
  'kernel.sem',
  'kernel.domainname',
  'fs.mqueue.*',
  'net.*',
  'user.*',
]

export function sysctlFailure({ spec }: Pod, allowedUnsafe: readonly string[]): PodFailure | undefined {
  const allowed = [...safe, ...allowedUnsafe.map(sysctlName)]
  for (const { name } of spec?.securityContext?.sysctls ?? []) {
    const problem = sysctlProblem(sysctlName(name), allowed, spec)
    if (problem) return { reason: 'SysctlForbidden', message: `forbidden sysctl: ${problem}` }
  }
  return undefined
}

function sysctlProblem(name: string, allowed: readonly string[], { hostNetwork, hostIPC }: NonNullable<Pod['spec']> = { containers: [] }) {
  const isAllowed = allowed.some((pattern) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern))
  if (!isAllowed) return `"${name}" not allowlisted`
  if (ofIpc.test(name) && hostIPC) return `"${name}" not allowed with host IPC enabled`
  if (name.startsWith('net.') && hostNetwork) return `"${name}" not allowed with host Net enabled`
  return undefined
}

/** Normalizes a name to dot separators. In a slash-separated name, dots and slashes are swapped, as in sysctl.d(5). */
export function sysctlName(name: string): string {
  const first = /[./]/.exec(name)?.[0]
  return first === '/' ? name.replace(/[./]/g, (mark) => (mark === '/' ? '.' : '/')) : name
}

/** Returns the kubelet's defaultPodSysctls that apply to a pod. None of them may change a namespace of the host. */
export function defaultSysctlsOf({ spec }: Pod, defaults: Readonly<Record<string, string>>): Record<string, string> {
  const hasOwn = { ipc: !spec?.hostIPC, net: !spec?.hostNetwork, uts: !spec?.hostNetwork, user: spec?.hostUsers === false, none: false }
  const named = Object.entries(defaults).map(([name, value]) => [sysctlName(name), value] as const)
  return Object.fromEntries(named.filter(([name]) => hasOwn[sysctlNamespace(name)]))
}

/** Returns the kind of Linux namespace that a normalized sysctl belongs to. */
export function sysctlNamespace(name: string): 'ipc' | 'net' | 'uts' | 'user' | 'none' {
  if (/^(kernel\.(sem|shm(all|max|mni|_rmid_forced)|msg(max|mnb|mni))$|fs\.mqueue\.)/.test(name)) return 'ipc'
  if (name.startsWith('net.')) return 'net'
  if (name.startsWith('user.')) return 'user'
  return name === 'kernel.domainname' ? 'uts' : 'none'
}
