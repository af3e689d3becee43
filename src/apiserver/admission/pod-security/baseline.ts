/** The checks of the baseline level, which prevent known container escapes. Violations are reported in this order. */
import type { Container, SecurityContext } from '../../../api/types/core-v1.js'
import { appArmorContainerPrefix, seccompContainerPrefix, seccompPodAnnotation } from '../../../api/well-known.js'
import {
  type Check,
  containersWith,
  distinct,
  violation,
  must,
  named,
  type PodView,
  quoted,
  settersOf,
  several,
  valuesOf,
  uses,
} from './pod-view.js'

const defaultCapabilities = new Set(
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT'.split(' '),
)
/** Maps each safe sysctl to the minor version that first allowed it. */
const safeSysctls: ReadonlyMap<string, number> = new Map([
  ['kernel.shm_rmid_forced', 0],
  ['net.ipv4.ip_local_port_range', 0],
  ['net.ipv4.tcp_syncookies', 0],
  ['net.ipv4.ping_group_range', 0],
  ['net.ipv4.ip_unprivileged_port_start', 0],
  ['net.ipv4.ip_local_reserved_ports', 27],
  ['net.ipv4.tcp_keepalive_time', 29],
  ['net.ipv4.tcp_fin_timeout', 29],
  ['net.ipv4.tcp_keepalive_intvl', 29],
  ['net.ipv4.tcp_keepalive_probes', 29],
  ['net.ipv4.tcp_rmem', 32],
  ['net.ipv4.tcp_wmem', 32],
  ['net.ipv4.tcp_slow_start_after_idle', 37],
  ['net.ipv4.tcp_notsent_lowat', 37],
])
/** Maps each allowed SELinux type to the minor version that first allowed it. */
const seLinuxTypes: ReadonlyMap<string, number> = new Map([
  ['', 0],
  ['container_t', 0],
  ['container_init_t', 0],
  ['container_kvm_t', 0],
  ['container_engine_t', 31],
])
const goodProfiles = new Set(['RuntimeDefault', 'Localhost'])

const isGoodProfile = (type: string | undefined) => goodProfiles.has(type ?? '')

function forbiddenAnnotations(pod: PodView, isMeant: (key: string) => boolean, isGood: (value: string) => boolean): string[] {
  const found = Object.entries(pod.annotations).filter(([key, value]) => isMeant(key) && !isGood(value))
  return found.map(([key, value]) => `${key}=${JSON.stringify(value)}`).sort()
}

function checkAppArmor(pod: PodView): string | undefined {
  const isGood = (value: string) => value === '' || value === 'runtime/default' || value.startsWith('localhost/')
  const annotations = forbiddenAnnotations(pod, (key) => key.startsWith(appArmorContainerPrefix), isGood)
  const isBad = (profile: { type?: string } | undefined) => profile !== undefined && !isGoodProfile(profile.type)
  const setters = settersOf(pod, ({ appArmorProfile }) => isBad(appArmorProfile))
  const all = [...(setters ? [setters] : []), ...(annotations.length > 0 ? [several('annotation', annotations)] : [])]
  if (all.length === 0) return undefined
  const types = valuesOf(pod, ({ appArmorProfile }) => (isBad(appArmorProfile) ? appArmorProfile?.type : undefined))
  const values = [...distinct(types), ...annotations]
  return violation(
    several('forbidden AppArmor profile', values),
    `${all.join(' and ')} must not set AppArmor profile type to ${quoted(values)}`,
  )
}

/** Returns the `host` values of a container's probes and lifecycle hooks. */
function hostsOf({ livenessProbe, readinessProbe, startupProbe, lifecycle }: Container): string[] {
  const handlers = [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop]
  return handlers.flatMap((handler) => [handler?.httpGet?.host ?? '', handler?.tcpSocket?.host ?? '']).filter((host) => host !== '')
}

function checkProbeHosts(pod: PodView): string | undefined {
  const found = distinct(containersWith(pod, (_, container) => hostsOf(container).length > 0))
  const hosts = distinct(pod.containers.flatMap(hostsOf))
  return found.length > 0 ? `${named(found)} ${uses(found)} ${several('probe or lifecycle host', hosts)} ${quoted(hosts)}` : undefined
}

function checkSeLinux(pod: PodView): string | undefined {
  const isBadType = (type = '') => !((seLinuxTypes.get(type) ?? Infinity) <= pod.minor)
  const setters = settersOf(pod, ({ seLinuxOptions: options }) =>
    Boolean(options && (isBadType(options.type) || options.user || options.role)),
  )
  if (setters === undefined) return undefined
  const values = (member: 'type' | 'user' | 'role') => valuesOf(pod, ({ seLinuxOptions }) => seLinuxOptions?.[member] || undefined)
  const types = distinct(values('type').filter(isBadType))
  const details = [
    ...(types.length > 0 ? [`${several('type', types)} ${quoted(types)}`] : []),
    ...(values('user').length > 0 ? ['user may not be set'] : []),
    ...(values('role').length > 0 ? ['role may not be set'] : []),
  ]
  return `${setters} set forbidden securityContext.seLinuxOptions: ${details.join('; ')}`
}

export function checkProcMount(pod: PodView): string | undefined {
  const found = containersWith(pod, ({ procMount = 'Default' }) => procMount !== 'Default')
  const mounts = pod.containers.flatMap(({ securityContext }) => securityContext?.procMount ?? []).filter((mount) => mount !== 'Default')
  return violation('procMount', must(found, `not set securityContext.procMount to ${quoted(distinct(mounts))}`))
}

/** Checks the seccomp profiles that the pod and its containers set explicitly. */
export function checkSeccomp(pod: PodView): string | undefined {
  const isBad = (profile: { type?: string } | undefined) => profile !== undefined && !isGoodProfile(profile.type)
  const setters = settersOf(pod, ({ seccompProfile }) => isBad(seccompProfile))
  const types = valuesOf(pod, ({ seccompProfile }) => (isBad(seccompProfile) ? seccompProfile?.type : undefined))
  return setters && `${setters} must not set securityContext.seccompProfile.type to ${quoted(distinct(types))}`
}

/** Checks the seccomp annotations, which predate the seccompProfile field. */
function checkSeccompAnnotations(pod: PodView): string | undefined {
  const isGood = (value: string) => value === 'runtime/default' || value === 'docker/default' || value.startsWith('localhost/')
  const keys = new Set([seccompPodAnnotation, ...pod.containers.map(({ name }) => seccompContainerPrefix + name)])
  const found = forbiddenAnnotations(pod, (key) => keys.has(key), isGood)
  return found.length > 0 ? `forbidden ${several('annotation', found)} ${found.join(', ')}` : undefined
}

export const baselineChecks: readonly Check[] = [
  { run: checkAppArmor },
  {
    stricterSince: 22,
    run(pod) {
      const added = (context: SecurityContext) => (context.capabilities?.add ?? []).filter((name) => !defaultCapabilities.has(name))
      const found = containersWith(pod, (context) => added(context).length > 0)
      const all = distinct(pod.containers.flatMap(({ securityContext }) => added(securityContext ?? {})))
      return violation('non-default capabilities', must(found, `not include ${quoted(all)} in securityContext.capabilities.add`))
    },
  },
  {
    run({ spec }) {
      const set = (['hostNetwork', 'hostPID', 'hostIPC'] as const).filter((field) => spec[field])
      return set.length > 0 ? violation('host namespaces', set.map((field) => `${field}=true`).join(', ')) : undefined
    },
  },
  {
    stricterSince: 0,
    run({ spec }) {
      const found = (spec.volumes ?? []).flatMap(({ name, hostPath }) => (hostPath ? name : []))
      return found.length > 0 ? violation('hostPath volumes', `${several('volume', found)} ${quoted(found)}`) : undefined
    },
  },
  {
    run(pod) {
      const portsOf = ({ ports = [] }: Container) => ports.flatMap(({ hostPort }) => (hostPort ? String(hostPort) : []))
      const found = containersWith(pod, (_, container) => portsOf(container).length > 0)
      const ports = distinct(pod.containers.flatMap(portsOf))
      return found.length > 0
        ? violation('hostPort', `${named(found)} ${uses(found)} ${several('hostPort', ports)} ${ports.join(', ')}`)
        : undefined
    },
  },
  { since: 34, run: (pod) => violation('probe or lifecycle host', checkProbeHosts(pod)) },
  {
    run: (pod) =>
      violation(
        'privileged',
        must(
          containersWith(pod, ({ privileged }) => privileged === true),
          'not set securityContext.privileged=true',
        ),
      ),
  },
  { stricterSince: 35, run: (pod) => (pod.inUserNamespace ? undefined : checkProcMount(pod)) },
  { run: (pod) => violation('seLinuxOptions', checkSeLinux(pod)) },
  { stricterSince: 19, run: (pod) => violation('seccompProfile', pod.minor < 19 ? checkSeccompAnnotations(pod) : checkSeccomp(pod)) },
  {
    run({ spec, minor }) {
      const sysctls = (spec.securityContext?.sysctls ?? []).map(({ name }) => name)
      const found = sysctls.filter((name) => !((safeSysctls.get(name) ?? Infinity) <= minor))
      return found.length > 0 ? violation('forbidden sysctls', found.join(', ')) : undefined
    },
  },
  {
    run(pod) {
      const setters = settersOf(pod, ({ windowsOptions }) => windowsOptions?.hostProcess === true)
      return violation('hostProcess', setters && `${setters} must not set securityContext.windowsOptions.hostProcess=true`)
    },
  },
]
