/**
 * Compact records of the cluster's objects. There can be tens of thousands, so the informer caches hold only these records and share them
 * with the index.
 */
import { parseIp } from '../../../api/ip.js'
import type { KubeObject } from '../../../api/object.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import type { EndpointSlice } from '../../../api/types/discovery-v1.js'
import { serviceNameLabel, triggerTimeAnnotation } from '../../../api/well-known.js'
import { addressData, canonicalIp } from '../../wire/record.js'

export interface IpAddress {
  readonly text: string
  readonly type: number
  readonly bytes: Uint8Array
}

export interface ServicePort {
  /** The lowercase name, or '' for an unnamed port. */
  readonly name: string
  readonly protocol: string
  /** Undefined if the object has no ports, and so no SRV records. */
  readonly port: number | undefined
}

export interface ServiceRecord {
  readonly name: string
  readonly namespace: string
  readonly kind: 'ClusterIP' | 'Headless' | 'ExternalName'
  readonly ips: readonly string[]
  readonly ports: readonly ServicePort[]
  readonly externalName: string
}

/** The address stays a string, because there can be tens of thousands of endpoints. */
export interface EndpointRecord {
  readonly ip: string
  /** The endpoint's hostname or pod name. Without one, its label is derived from its address. */
  readonly name: string | undefined
  /** Whether the endpoint has a hostname, which gives it a PTR record. */
  readonly named: boolean
}

/** Returns the endpoint's label under the name of its Service. */
export function labelOf({ name, ip }: EndpointRecord): string {
  return name ?? labelOfIp(ip)
}

export interface KnownService extends KubeObject {
  record: ServiceRecord
}

export interface KnownSlice extends KubeObject {
  /** The name of the slice's Service, or '' if the slice is ignored. */
  service: string
  endpoints: readonly EndpointRecord[]
  ports: readonly ServicePort[]
  /** The time in the last-change-trigger-time annotation, if there is one. */
  triggeredAtMs: number | undefined
}

export interface KnownPod extends KubeObject {
  ips: readonly string[]
}

/** Strips an object down to its identifying metadata, and adds the fields of `known`. */
function replace(object: KubeObject, known: object): void {
  const { name, namespace, uid, resourceVersion } = object.metadata
  // Assign undefined, because deleting a property makes the object use more memory.
  for (const key of Object.keys(object)) if (key !== 'metadata') object[key as 'kind'] = undefined
  object.metadata = { name, ...(namespace ? { namespace } : {}), uid, resourceVersion }
  Object.assign(object, known)
}

export function slimNamespace(object: KubeObject): void {
  replace(object, {})
}

export function slimService(object: KubeObject): void {
  replace(object, { record: serviceRecord(object as Service) })
}

export function slimPod(object: KubeObject): void {
  replace(object, { ips: podIps(object as Pod) })
}

/** With `endpointPodNames`, an endpoint without a hostname is named after its pod. */
export function slimSlice(endpointPodNames: boolean): (object: KubeObject) => void {
  return (object) => {
    const slice = object as EndpointSlice
    const service = slice.metadata.labels?.[serviceNameLabel] ?? ''
    const trigger = slice.metadata.annotations?.[triggerTimeAnnotation]
    const isUseful = service !== '' && slice.addressType !== 'FQDN'
    replace(object, {
      service: isUseful ? service : '',
      endpoints: isUseful ? endpointsOf(slice, endpointPodNames) : [],
      ports: portsOf(slice.ports ?? []),
      triggeredAtMs: trigger === undefined ? undefined : Date.parse(trigger),
    })
  }
}

export function ipAddress(text: string): IpAddress | undefined {
  const data = addressData(text)
  return data && { text: canonicalIp(text), ...data }
}

/** Returns a label such as 10-0-0-1. A label must not end with a dash. */
function labelOfIp(ip: string): string {
  const label = ip.replace(/[.:]/g, '-')
  return label.endsWith('-') ? `${label}0` : label
}

function serviceRecord({ metadata, spec }: Service): ServiceRecord {
  const { name = '', namespace = '' } = metadata
  const clusterIps = spec?.clusterIPs?.length ? spec.clusterIPs : spec?.clusterIP ? [spec.clusterIP] : []
  const kind = spec?.type === 'ExternalName' ? 'ExternalName' : clusterIps[0] === 'None' ? 'Headless' : 'ClusterIP'
  const ips = clusterIps.filter((text) => parseIp(text) !== undefined).map(canonicalIp)
  return { name, namespace, kind, ips, ports: portsOf(spec?.ports ?? []), externalName: spec?.externalName ?? '' }
}

/** An object without ports gets a placeholder, so that it still has address records. */
function portsOf(ports: readonly { name?: string; protocol?: string; port?: number }[]): ServicePort[] {
  if (ports.length === 0) return [{ name: '', protocol: '', port: undefined }]
  return ports.map(({ name = '', protocol = 'TCP', port }) => ({ name: name.toLowerCase(), protocol: protocol.toLowerCase(), port }))
}

function podIps({ status }: Pod): string[] {
  const ips = (status?.podIPs ?? []).flatMap(({ ip }) => (ip ? [ip] : []))
  return (ips.length > 0 ? ips : status?.podIP ? [status.podIP] : []).map(canonicalIp)
}

function endpointsOf({ endpoints }: EndpointSlice, endpointPodNames: boolean): EndpointRecord[] {
  const records: EndpointRecord[] = []
  for (const { addresses, conditions, hostname, targetRef } of endpoints ?? []) {
    // The API treats an unset condition as ready. publishNotReadyAddresses sets the condition to true.
    if (conditions?.ready === false) continue
    const podName = endpointPodNames ? targetRef?.name : undefined
    for (const text of addresses)
      if (parseIp(text)) records.push({ ip: canonicalIp(text), name: hostname || podName || undefined, named: Boolean(hostname) })
  }
  return records
}
