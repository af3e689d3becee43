/** The table cells of most core/v1 kinds and of the networking kinds. */
import { joinHostPort } from '../../base/host-port.js'
import type {
  ComponentStatus,
  ConfigMap,
  Endpoints,
  Event,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  PodTemplate,
  ResourceQuota,
  Secret,
  Service,
} from '../types/core-v1.js'
import type { EndpointSlice } from '../types/discovery-v1.js'
import type { Ingress, NetworkPolicy } from '../types/networking-v1.js'
import type { ObjectMeta } from '../types/meta-v1.js'
import { betaStorageClassAnnotation } from '../well-known.js'
import { ageOf } from './human-duration.js'
import { labelsText, selectorText } from './workloads.js'

const size = (value: object | undefined) => Object.keys(value ?? {}).length

export function componentStatusCells({ metadata, conditions }: ComponentStatus): unknown[] {
  const health = conditions?.find(({ type }) => type === 'Healthy')
  const status = health ? (health.status === 'True' ? 'Healthy' : 'Unhealthy') : 'Unknown'
  return [metadata.name ?? '', status, health?.message ?? '', health?.error ?? '']
}

export function namespaceCells({ metadata, status }: Namespace): unknown[] {
  return [metadata.name ?? '', status?.phase ?? '', ageOf(metadata.creationTimestamp)]
}

export function configMapCells({ metadata, data, binaryData }: ConfigMap): unknown[] {
  return [metadata.name ?? '', size(data) + size(binaryData), ageOf(metadata.creationTimestamp)]
}

export function secretCells({ metadata, type, data }: Secret): unknown[] {
  return [metadata.name ?? '', type ?? '', size(data), ageOf(metadata.creationTimestamp)]
}

const rolePrefix = 'node-role.kubernetes.io/'
export function nodeCells({ metadata, spec, status }: Node): unknown[] {
  const ready = status?.conditions?.findLast(({ type }) => type === 'Ready')?.status
  const words = [
    ready === 'True' ? 'Ready' : ready === undefined ? 'Unknown' : 'NotReady',
    ...(spec?.unschedulable ? ['SchedulingDisabled'] : []),
  ]
  const labels = metadata.labels ?? {}
  const roles = Object.keys(labels).flatMap((key) =>
    key.startsWith(rolePrefix) && key.length > rolePrefix.length
      ? [key.slice(rolePrefix.length)]
      : key === 'kubernetes.io/role' && labels[key]
        ? [labels[key]]
        : [],
  )
  const address = (kind: string) => status?.addresses?.find(({ type }) => type === kind)?.address ?? '<none>'
  const { kubeletVersion, osImage, kernelVersion, containerRuntimeVersion, architecture } = status?.nodeInfo ?? {}
  return [
    metadata.name ?? '',
    words.join(','),
    [...new Set(roles)].sort().join(',') || '<none>',
    ageOf(metadata.creationTimestamp),
    kubeletVersion ?? '',
    address('InternalIP'),
    address('ExternalIP'),
    osImage || '<unknown>',
    (kernelVersion || '<unknown>') + (architecture ? ` (${architecture})` : ''),
    containerRuntimeVersion || '<unknown>',
  ]
}

export function serviceCells({ metadata, spec, status }: Service): unknown[] {
  const ports = (spec?.ports ?? []).map(({ port, nodePort, protocol }) =>
    nodePort ? `${port}:${nodePort}/${protocol}` : `${port}/${protocol}`,
  )
  return [
    metadata.name ?? '',
    spec?.type ?? '',
    spec?.type === 'ExternalName' ? '<none>' : (spec?.clusterIPs?.[0] ?? spec?.clusterIP) || '<none>',
    externalAddress({ metadata, spec, status }),
    ports.join(',') || '<none>',
    ageOf(metadata.creationTimestamp),
    labelsText(spec?.selector),
  ]
}

function externalAddress({ spec, status }: Service): string {
  if (spec?.type === 'ExternalName') return spec.externalName ?? ''
  const listed = spec?.externalIPs ?? []
  if (spec?.type !== 'LoadBalancer') return listed.join(',') || '<none>'
  return [...addressesOf(status?.loadBalancer?.ingress), ...listed].join(',') || '<pending>'
}

/** Returns the distinct addresses of a load balancer. */
function addressesOf(ingress: readonly { ip?: string; hostname?: string }[] = []): string[] {
  return [...new Set(ingress.map(({ ip, hostname }) => ip || hostname || '').filter(Boolean))].sort()
}

/** Lists up to three values and counts the rest. */
function firstThree(all: readonly string[]): string {
  return all.length > 3 ? `${all.slice(0, 3).join(',')} + ${all.length - 3} more...` : all.join(',')
}

export function endpointsCells({ metadata, subsets }: Endpoints): unknown[] {
  const all = (subsets ?? []).flatMap(({ addresses, ports }) =>
    ports?.length
      ? ports.flatMap(({ port }) => (addresses ?? []).map(({ ip }) => joinHostPort(ip, port)))
      : (addresses ?? []).map(({ ip }) => ip),
  )
  return [metadata.name ?? '', subsets?.length ? firstThree(all) : '<none>', ageOf(metadata.creationTimestamp)]
}

export function endpointSliceCells({ metadata, addressType, ports, endpoints }: EndpointSlice): unknown[] {
  const portTexts = (ports ?? []).map(({ port, name }) => String(port ?? name ?? '*'))
  const addresses = (endpoints ?? []).flatMap((endpoint) => endpoint.addresses ?? [])
  return [
    metadata.name ?? '',
    addressType,
    firstThree(portTexts) || '<unset>',
    firstThree(addresses) || '<unset>',
    ageOf(metadata.creationTimestamp),
  ]
}

const modes: Readonly<Record<string, string>> = {
  ReadWriteOnce: 'RWO',
  ReadOnlyMany: 'ROX',
  ReadWriteMany: 'RWX',
  ReadWriteOncePod: 'RWOP',
}
/** Abbreviates access modes in a fixed order. */
const modesText = (list: readonly string[] = []) =>
  Object.entries(modes)
    .filter(([mode]) => list.includes(mode))
    .map(([, short]) => short)
    .join(',')
/** The legacy annotation takes precedence over the field. */
const classOf = ({ annotations }: ObjectMeta, spec: { storageClassName?: string } | undefined) =>
  annotations?.[betaStorageClassAnnotation] ?? spec?.storageClassName ?? ''

export function volumeCells({ metadata, spec, status }: PersistentVolume): unknown[] {
  const { claimRef } = spec ?? {}
  return [
    metadata.name ?? '',
    spec?.capacity?.storage ?? '0',
    modesText(spec?.accessModes),
    spec?.persistentVolumeReclaimPolicy ?? '',
    metadata.deletionTimestamp ? 'Terminating' : (status?.phase ?? ''),
    claimRef ? `${claimRef.namespace ?? ''}/${claimRef.name ?? ''}` : '',
    classOf(metadata, spec),
    spec?.volumeAttributesClassName ?? '<unset>',
    status?.reason ?? '',
    ageOf(metadata.creationTimestamp),
    spec?.volumeMode ?? '<unset>',
  ]
}

export function claimCells({ metadata, spec, status }: PersistentVolumeClaim): unknown[] {
  const isBound = Boolean(spec?.volumeName)
  return [
    metadata.name ?? '',
    metadata.deletionTimestamp ? 'Terminating' : (status?.phase ?? ''),
    spec?.volumeName ?? '',
    isBound ? (status?.capacity?.storage ?? '0') : '',
    isBound ? modesText(status?.accessModes) : '',
    classOf(metadata, spec),
    spec?.volumeAttributesClassName ?? '<unset>',
    ageOf(metadata.creationTimestamp),
    spec?.volumeMode ?? '<unset>',
  ]
}

export function eventCells(event: Event): unknown[] {
  const { involvedObject: about, source, series } = event
  const first = event.firstTimestamp ?? event.eventTime
  const host = source?.host || event.reportingInstance
  const last = series ? series.lastObservedTime : (event.lastTimestamp ?? first)
  const kind = (about.kind ?? '').toLowerCase()
  return [
    ageOf(last),
    event.type ?? '',
    event.reason ?? '',
    about.name ? `${kind}/${about.name}` : kind,
    about.fieldPath ?? '',
    (source?.component || event.reportingComponent || '') + (host ? `, ${host}` : ''),
    (event.message ?? '').trim(),
    ageOf(first),
    series ? (series.count ?? 0) : event.count || 1,
    event.metadata.name ?? '',
  ]
}

export function quotaCells({ metadata, status }: ResourceQuota): unknown[] {
  const hard = status?.hard ?? {}
  const text = (names: readonly string[]) => names.map((name) => `${name}: ${status?.used?.[name] ?? '0'}/${hard[name]}`).join(', ')
  const names = Object.keys(hard).sort()
  return [
    metadata.name ?? '',
    text(names.filter((name) => !name.startsWith('limits.'))),
    text(names.filter((name) => name.startsWith('limits.'))),
    ageOf(metadata.creationTimestamp),
  ]
}

export function podTemplateCells({ metadata, template }: PodTemplate): unknown[] {
  const containers = template?.spec?.containers ?? []
  return [
    metadata.name ?? '',
    containers.map(({ name }) => name).join(','),
    containers.map(({ image }) => image ?? '').join(','),
    labelsText(template?.metadata?.labels),
  ]
}

/** Lists up to three hosts and counts the remaining rules. Rules without a host are not listed. */
function hostsText(rules: readonly { host?: string }[] = []): string {
  const hosts = rules.flatMap(({ host }) => (host ? [host] : []))
  if (hosts.length === 0) return '*'
  const third = rules.findIndex((_, i) => rules.slice(0, i + 1).filter(({ host }) => host).length === 3)
  const isMore = third >= 0 && third < rules.length - 1
  return hosts.slice(0, 3).join(',') + (isMore ? ` + ${rules.length - 3} more...` : '')
}

export function ingressCells({ metadata, spec, status }: Ingress): unknown[] {
  return [
    metadata.name ?? '',
    spec?.ingressClassName ?? '<none>',
    hostsText(spec?.rules),
    addressesOf(status?.loadBalancer?.ingress).join(','),
    spec?.tls?.length ? '80, 443' : '80',
    ageOf(metadata.creationTimestamp),
  ]
}

export function networkPolicyCells({ metadata, spec }: NetworkPolicy): unknown[] {
  return [metadata.name ?? '', selectorText(spec?.podSelector), ageOf(metadata.creationTimestamp)]
}
