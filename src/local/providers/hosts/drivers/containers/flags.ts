/** The flags with which the engine creates a host or the gateway. */
import { joinHostPort } from '../../../../../base/host-port.js'
import { shutDownTimeoutMs } from '../../../../command-host.js'
import type { Mount, PortMapping } from '../../../../config/layout/settings.js'
import { apiServerPort } from '../../gateway/config.js'
import { containerSettings, type LabHost, type LabState } from '../../lab-state.js'
import { hasIpv6 } from './boot-scripts.js'
import { isApiOnNode, publishesApi } from './internal-api.js'

/** Unlike --privileged, these flags leave out the machine's devices, clock and kernel settings, and by default its modules. */
export function hostFlags(state: LabState, host: LabHost, volume: string, { isHeld = false } = {}): string[] {
  const { role, settings = {} } = host
  const { mounts = [], ports = [] } = settings
  const withheld = state.settings?.kernelModules ? ['SYS_TIME'] : ['SYS_TIME', 'SYS_MODULE']
  return [
    ...kindLabels(state, role === 'etcd' ? 'external-etcd' : role),
    '--cap-add=ALL',
    ...[...withheld, ...containerSettings(state).missingCapabilities].map((name) => `--cap-drop=${name}`),
    ...['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'].map((option) => `--security-opt=${option}`),
    // Privileged pods ask for this rule, and a cgroup cannot allow more than its parent.
    '--device-cgroup-rule=a *:* rwm',
    '--cgroupns=private',
    '--pids-limit=-1',
    // systemd must be the first process. It logs to the terminal, and powers off on SIGRTMIN+4.
    '--init=false',
    '--tty',
    '--stop-signal=38',
    `--stop-timeout=${shutDownTimeoutMs / 1000}`,
    ...(mounts.some(({ target }) => target === '/tmp') ? [] : ['--tmpfs=/tmp:exec,mode=1777']),
    // An overlay cannot hold the upper layers of the pods' overlays.
    // The volume of a held host may still be empty, and the engine must not fill it with the image's files.
    `--volume=${volume}:/var${isHeld ? ':nocopy' : ''}`,
    ...ipv6Flags(state),
    ...[...moduleMounts(state, mounts), ...mounts].map(mountFlag),
    ...[...apiMappings(state, host), ...ports].map(portFlag),
  ]
}

/** Agents for networks and storage read the kernel's modules. Podman would not start a container if its machine lacks the directory. */
function moduleMounts(state: LabState, mounts: readonly Mount[]): Mount[] {
  const isPossible = containerSettings(state).engine === 'docker' || state.settings?.kernelModules
  const hasOwn = mounts.some(({ target }) => /^(\/usr)?\/lib\/modules(\/|$)/.test(target))
  return isPossible && !hasOwn ? [{ source: '/lib/modules', target: '/lib/modules', readOnly: true }] : []
}

/** Scripts for kind ask the engine for the port of a control plane node's API server. */
function apiMappings(state: LabState, host: LabHost): PortMapping[] {
  const { kindNames, nodeApiPort = 0 } = containerSettings(state)
  const mapping = { address: '127.0.0.1', nodePort: apiServerPort }
  if (publishesApi(state, host)) return [{ ...mapping, hostPort: nodeApiPort }]
  const isMapped = host.settings?.ports?.some(({ nodePort }) => nodePort === apiServerPort)
  return kindNames && host.role === 'control-plane' && !isMapped ? [{ ...mapping, hostPort: 0 }] : []
}

export function gatewayFlags(state: LabState): string[] {
  // kind's clients take the API's port from the container with this label.
  const asBalancer = [
    ...kindLabels(state, 'external-load-balancer'),
    ...apiAddresses(state).map((address) => `--publish=${joinHostPort(address, state.apiPort)}:${apiServerPort}`),
  ]
  return [
    ...(isApiOnNode(state) ? [] : asBalancer),
    '--cap-add=NET_ADMIN',
    // Without forwarding, the packets of an offline lab would time out instead of being rejected.
    `--sysctl=net.ipv4.ip_forward=${state.offline ? 1 : 0}`,
    ...ipv6Flags(state),
  ]
}

/** Quorate's own commands always use 127.0.0.1. */
function apiAddresses({ settings: { apiAddress } = {} }: LabState): string[] {
  if (apiAddress === undefined) return ['127.0.0.1']
  return apiAddress === '0.0.0.0' ? [apiAddress] : [apiAddress, '127.0.0.1']
}

/** kind and its library find nodes by these labels. Quorate never does, because the nodes of a real kind cluster have them too. */
function kindLabels(state: LabState, role: string): string[] {
  return containerSettings(state).kindNames ? [`--label=io.x-k8s.kind.cluster=${state.name}`, `--label=io.x-k8s.kind.role=${role}`] : []
}

function ipv6Flags(state: LabState): string[] {
  return hasIpv6(state) ? ['--sysctl=net.ipv6.conf.all.disable_ipv6=0'] : []
}

/** The absolute symbolic links of Debian at which users mount files. /var/run itself stays, because /run is already a mount point. */
const absoluteLinks: readonly (readonly [link: RegExp, destination: string])[] = [
  [/^\/var\/run(?=\/.)/, '/run'],
  [/^\/var\/lock(?=\/|$)/, '/run/lock'],
  [/^\/etc\/localtime$/, '/usr/share/zoneinfo/Etc/UTC'],
  [/^\/usr\/lib\/ssl\/cert\.pem$/, '/etc/ssl/certs/ca-certificates.crt'],
  [/^\/usr\/lib\/ssl(?=\/(certs|private|openssl\.cnf)(\/|$))/, '/etc/ssl'],
]

/** Returns the path at which the mount ends up. Docker 28.5 cannot copy files into a container if a target has an absolute link. */
function resolvedTarget(target: string): string {
  return absoluteLinks.reduce((path, [link, destination]) => path.replace(link, destination), target)
}

/** Unlike --mount, this flag can relabel files, and lets Docker create a missing directory in its VM. */
export function mountFlag({ source, target, readOnly, options = [] }: Mount): string {
  return `--volume=${source}:${resolvedTarget(target)}:${[readOnly ? 'ro' : 'rw', ...options].join(',')}`
}

/** Podman chooses a free port only if the host port is empty. */
export function portFlag({ address, hostPort, nodePort, protocol }: PortMapping): string {
  return `--publish=${joinHostPort(address, hostPort).replace(/:0$/, ':')}:${nodePort}/${protocol ?? 'tcp'}`
}
