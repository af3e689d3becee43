/**
 * Finds the servers outside the cluster to which a saved store would send the user's requests. The API server of a simulated cluster runs as
 * the user, and passes objects to webhooks and aggregated APIs without being asked.
 */
import type { UnknownObject } from '../../../../api/object.js'
import type { ValidatingWebhookConfiguration } from '../../../../api/types/admissionregistration-v1.js'
import type { CustomResourceDefinition } from '../../../../api/types/apiextensions-v1.js'
import type { APIService } from '../../../../api/types/apiregistration-v1.js'
import type { Endpoints, Node, Pod, Service } from '../../../../api/types/core-v1.js'
import type { EndpointSlice } from '../../../../api/types/discovery-v1.js'
import { serviceNameLabel } from '../../../../api/well-known.js'
import { withoutBrackets } from '../../../../base/host-port.js'
import type { ClusterSettings } from '../../../config/layout/settings.js'
import { isLocalHost } from '../../../saved/local-hosts.js'
import { storedObjects } from './stored-objects.js'

const prefixes = {
  validating: '/registry/validatingwebhookconfigurations/',
  mutating: '/registry/mutatingwebhookconfigurations/',
  crds: '/registry/apiextensions.k8s.io/customresourcedefinitions/',
  apiServices: '/registry/apiregistration.k8s.io/apiservices/',
  services: '/registry/services/specs/',
  endpoints: '/registry/services/endpoints/',
  slices: '/registry/endpointslices/',
  pods: '/registry/pods/',
  nodes: '/registry/minions/',
}

interface ServiceName {
  readonly namespace?: string
  readonly name?: string
}

interface Callback {
  readonly url?: string
  readonly service?: ServiceName | undefined
}

type Objects = ReadonlyMap<string, UnknownObject>

/** Returns a phrase for each such host in a verified snapshot, as `neededTrust` does. */
export function trustForStore(snapshot: string, settings: ClusterSettings | undefined): string[] {
  const { validating, mutating, crds, apiServices, ...ofServices } = prefixes
  const callbacks = callbacksIn(storedObjects(snapshot, [validating, mutating, crds, apiServices]))
  const services = callbacks.flatMap(({ service }) => service ?? [])
  // Most clusters call no Service, which saves parsing their pods.
  const backends = services.length > 0 ? storedObjects(snapshot, Object.values(ofServices)) : new Map()
  const hosts = [
    ...callbacks.flatMap((callback) => hostOf(callback) ?? []),
    ...services.flatMap((service) => hostsBehind(service, backends)),
  ]
  // Without --trust, the ports of this machine are closed to the cluster.
  const reached = [...new Set(hosts)].filter((host) => !isLocalHost(host, settings))
  return reached.map((host) => `call a webhook or an aggregated API at ${host}`)
}

function hostOf({ url = '' }: Callback): string | undefined {
  return URL.canParse(url) ? withoutBrackets(new URL(url).hostname) : undefined
}

function under<T>(objects: Objects, prefix: string): T[] {
  return [...objects].flatMap(([key, object]) => (key.startsWith(prefix) ? (object as T) : []))
}

function callbacksIn(objects: Objects): Callback[] {
  const configurations = [prefixes.validating, prefixes.mutating].flatMap((prefix) =>
    under<ValidatingWebhookConfiguration>(objects, prefix),
  )
  return [
    ...configurations.flatMap(({ webhooks = [] }) => webhooks.map(({ clientConfig }) => clientConfig)),
    ...under<CustomResourceDefinition>(objects, prefixes.crds).flatMap(({ spec }) => spec.conversion?.webhook?.clientConfig ?? []),
    ...under<APIService>(objects, prefixes.apiServices).map(({ spec }) => ({ service: spec?.service })),
  ]
}

function hostsBehind({ namespace, name }: ServiceName, objects: Objects): string[] {
  const { spec } = (objects.get(`${prefixes.services}${namespace}/${name}`) ?? {}) as Service
  const { subsets = [] } = (objects.get(`${prefixes.endpoints}${namespace}/${name}`) ?? {}) as Endpoints
  const slices = under<EndpointSlice>(objects, `${prefixes.slices}${namespace}/`).filter(
    ({ metadata }) => metadata.labels?.[serviceNameLabel] === name,
  )
  return [
    spec?.externalName ?? [],
    ...subsets.map(({ addresses = [] }) => addresses.map(({ ip }) => ip)),
    ...slices.flatMap(({ endpoints }) => (endpoints ?? []).map(({ addresses }) => addresses)),
    spec?.selector ? podAddresses(objects, `${prefixes.pods}${namespace}/`) : [],
  ].flat()
}

/** The controllers will fill a Service's endpoints from its pods. A new pod gets an address from its node's range, or the node's own. */
function podAddresses(objects: Objects, podPrefix: string): string[] {
  const ofPods = under<Pod>(objects, podPrefix).map(({ status }) => [status?.podIP, status?.podIPs?.map(({ ip }) => ip)])
  const ofNodes = under<Node>(objects, prefixes.nodes).map(({ spec, status }) => [
    [spec?.podCIDR, spec?.podCIDRs].flat().map((cidr) => cidr?.split('/')[0]),
    status?.addresses?.flatMap(({ type, address }) => (type === 'InternalIP' ? address : [])),
  ])
  return [ofPods, ofNodes].flat(3).flatMap((address) => address ?? [])
}
