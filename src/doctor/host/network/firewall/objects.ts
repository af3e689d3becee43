/** Reads the API objects that define network paths. A list that fails loses only its own paths. */
import type { KubeObject, TypedResource } from '../../../../api/object.js'
import { isPodActive } from '../../../../api/pods/pod-state.js'
import { StatusError } from '../../../../api/status.js'
import type { Node, Pod, Service, ServicePort } from '../../../../api/types/core-v1.js'
import type { EndpointSlice } from '../../../../api/types/discovery-v1.js'
import { messageOf } from '../../../../base/errors.js'
import { resources } from '../../../../client/resources.js'
import { configurationsIn, type Webhook } from '../../../checks/control-plane/webhook-rules.js'
import { named } from '../../../objects/lookups.js'
import { type Addon, addonsOf, needsAddons } from '../../../checks/network/addons/addons.js'
import { clusterSettings } from '../../../checks/network/addons/cluster-settings.js'
import { corefileOf, directivesNamed } from '../../../checks/network/addons/corefile.js'
import { apiServerEndpoints } from '../../../checks/network/services.js'
import { isOutOfReach } from '../../../reads/out-of-reach.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import type { Subject } from '../../../objects/subject.js'
import { failedRead, unreadable } from '../../view.js'
import type { End } from './path.js'

/** A ready endpoint of one port of a Service. */
export interface Backend {
  readonly service: Service
  readonly servicePort: ServicePort
  readonly to: End
  readonly protocol: string
  readonly port: number | undefined
}

/** Without the API, all lists are empty. */
export interface Objects {
  readonly nodes: readonly Node[]
  /** The running pods that have an IPv4 address of their own. */
  readonly pods: readonly Pod[]
  readonly backends: readonly Backend[]
  readonly apiEndpoints: EndpointSlice | undefined
  readonly webhooks: readonly (Webhook & { readonly configuration: Subject })[]
  readonly addons: readonly Addon[]
  /** The servers and files to which CoreDNS forwards queries for other domains. */
  readonly forwarders: readonly string[]
  readonly podSubnet: string | undefined
  readonly errors: readonly Error[]
}

export async function readObjects(api: Snapshot | undefined): Promise<Objects> {
  const errors: Error[] = []
  async function read<T>(from: (api: Snapshot) => Promise<T>): Promise<T | undefined> {
    try {
      return api && (await from(api))
    } catch (error) {
      errors.push((error instanceof StatusError && isOutOfReach(error) ? unreadable : failedRead)(messageOf(error)))
      return undefined
    }
  }
  const list = async <T extends KubeObject>(of: TypedResource<T>) => (await read((api) => api.list(of))) ?? []
  const [nodes, allPods, services, slices, validating, mutating, apiEndpoints, addons = [], forwarders = [], settings] = await Promise.all([
    list(resources.nodes),
    list(resources.pods),
    list(resources.services),
    list(resources.endpointSlices),
    list(resources.validatingWebhookConfigurations),
    list(resources.mutatingWebhookConfigurations),
    read(apiServerEndpoints),
    read(addonsOf),
    read(forwardersOf),
    read(clusterSettings),
  ])
  const pods = allPods.filter((pod) => isPodActive(pod) && !pod.spec?.hostNetwork && pod.status?.podIP?.includes('.'))
  const configurations = configurationsIn({ validatingWebhookConfigurations: validating, mutatingWebhookConfigurations: mutating })
  return {
    nodes: nodes.filter(needsAddons),
    pods,
    backends: backendsOf(services, slices, nodes),
    apiEndpoints,
    webhooks: configurations.flatMap(({ subject, object }) => (object.webhooks ?? []).map((each) => ({ ...each, configuration: subject }))),
    addons,
    forwarders,
    podSubnet: settings?.podSubnet?.split(',').find((cidr) => !cidr.includes(':')),
    errors,
  }
}

async function forwardersOf(api: Snapshot): Promise<readonly string[]> {
  const [addon] = await addonsOf(api, 'dns')
  const corefile = addon && (await corefileOf(api, addon)).corefile
  return corefile ? directivesNamed(corefile, 'forward').flatMap(({ args }) => args.slice(1)) : []
}

function backendsOf(services: readonly Service[], slices: readonly EndpointSlice[], nodes: readonly Node[]): readonly Backend[] {
  const nodeAt = new Map(
    nodes.flatMap(({ metadata, status }) => (status?.addresses ?? []).map(({ address }) => [address, metadata.name] as const)),
  )
  return slices.flatMap(({ metadata, addressType, endpoints, ports }) => {
    const service = named(services, metadata.labels?.['kubernetes.io/service-name'], metadata.namespace)
    if (!service || addressType !== 'IPv4') return []
    const ends = (endpoints ?? [])
      .filter(({ conditions }) => conditions?.ready !== false)
      .map(({ addresses: [address = ''], nodeName }) => ({
        addresses: [address],
        node: nodeAt.get(address) ?? nodeName,
        isPod: nodeName !== undefined && !nodeAt.has(address),
      }))
    return (ports ?? []).flatMap(({ name = '', protocol = 'TCP', port }) => {
      const servicePort = service.spec?.ports?.find((each) => (each.name ?? '') === name)
      return servicePort ? ends.map((to) => ({ service, servicePort, to, protocol: protocol.toLowerCase(), port })) : []
    })
  })
}
