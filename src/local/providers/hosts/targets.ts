/** The targets that `kill`, `stop`, `start`, `pause`, `resume` and `logs` accept in a lab. */
import { serviceComponents } from '../../../adm/service/component-units.js'
import { componentNames, targetUnknown } from '../targets.js'
import { gatewayProcess } from './gateway/config.js'
import type { HostRole, LabState } from './lab-state.js'

export type LabTarget =
  | { readonly kind: 'host'; readonly node: string }
  | { readonly kind: 'gateway' }
  /** A systemd service, or a container of a pod in kube-system. */
  | { readonly kind: 'service' | 'container'; readonly node: string; readonly name: string }

/** Returns whether systemd runs a component that is otherwise a pod. */
export function runsAsService({ settings }: LabState, component: string): boolean {
  return settings?.controlPlaneServices === true && serviceComponents.some((name) => name === component)
}

function servicesOf(state: LabState, role: HostRole): string[] {
  return role === 'etcd' ? ['etcd'] : ['kubelet', 'containerd', ...componentsOf(state, role).filter((name) => runsAsService(state, name))]
}

function containersOf(state: LabState, role: HostRole): string[] {
  return componentsOf(state, role).filter((name) => !runsAsService(state, name))
}

function componentsOf(state: LabState, role: HostRole): string[] {
  if (role === 'etcd') return []
  const everywhere = ['kube-proxy', 'coredns', ...(state.settings?.noPodNetwork ? [] : ['quorate-network'])]
  return role === 'worker' ? everywhere : [...componentNames(state), 'quorate-virtual-ip', ...everywhere]
}

/** Throws QuorateError, which lists the valid targets. */
export function parseLabTarget(state: LabState, text: string): LabTarget {
  if (text === gatewayProcess) return { kind: 'gateway' }
  if (state.hosts.some((host) => host.name === text)) return { kind: 'host', node: text }
  const [name = '', node, ...rest] = text.split('/')
  const host = rest.length === 0 ? state.hosts.find((each) => each.name === node) : undefined
  if (host && servicesOf(state, host.role).includes(name)) return { kind: 'service', node: host.name, name }
  if (host && containersOf(state, host.role).includes(name)) return { kind: 'container', node: host.name, name }
  const role = host?.role ?? 'control-plane'
  throw targetUnknown(state.name, text, {
    nodes: state.hosts.map((each) => each.name),
    components: [...servicesOf(state, role), ...containersOf(state, role)],
    exampleNode: (host ?? state.hosts.find((each) => each.role === role))?.name,
    processes: [gatewayProcess],
  })
}
