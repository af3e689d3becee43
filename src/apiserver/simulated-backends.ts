/**
 * Explains a failed call to a webhook or an aggregated API server if its pod is simulated, and decides whether a permissive API server
 * skips it. It is consulted only after a call has failed, so a server that the developer runs in place of the pod is always obeyed.
 */
import { selectorOfLabels } from '../api/selectors/label.js'
import { blockedBySimulationAdvice, closedPortIn, isSimulatedNode, isSimulatedPod, realContainersAdvice } from '../api/simulation.js'
import { ignoreNotFound } from '../api/status.js'
import type { Node, Pod, Service } from '../api/types/core-v1.js'
import { resources } from '../client/resources.js'
import type { ServerAccess, ServerLister } from './access.js'
import type { ServicePort } from './kubelet-connector/service-address.js'

export interface SimulationOptions {
  /** --permissive-simulation */
  readonly permissive?: boolean
  /** Maps a simulated pod's address to the one that the API server dials. */
  readonly route?: ((host: string) => string) | undefined
}

export interface FailedCall {
  readonly service: ServicePort
  /** The endpoint that was called, or undefined if the Service has none. */
  readonly endpoint: { readonly host: string; readonly port: number } | undefined
  readonly error: string
  /** True if no server could have passed verification, because the caBundle has yet to be injected. */
  readonly lacksCa: boolean
}

export interface Explanation {
  /** Full sentences that name the simulation and the next steps. */
  readonly text: string
  /** True if the API server continues without the backend. */
  readonly isSkipped: boolean
}

/** Returns whether a caBundle, decoded to PEM, is empty or one of the placeholders that charts use. */
export function lacksCa(pem: string | undefined): boolean {
  return !pem?.includes('BEGIN CERTIFICATE')
}

export class SimulatedBackends {
  readonly #access: ServerAccess
  readonly #options: SimulationOptions
  #nodes: ServerLister<Node> | undefined

  constructor(access: ServerAccess, options: SimulationOptions = {}) {
    this.#access = access
    this.#options = options
  }

  get isPermissive(): boolean {
    return this.#options.permissive === true
  }

  /** Returns undefined if the simulation is not the cause, or if the lookup fails: the call's own error then stands. */
  explain(call: FailedCall): Promise<Explanation | undefined> {
    return this.#explain(call).catch(() => undefined)
  }

  async #explain(call: FailedCall): Promise<Explanation | undefined> {
    const { service, endpoint } = call
    const { permissive = false, route } = this.#options
    const pods = await this.#selectedPods(service)
    if (!pods) return undefined
    const nodes = (this.#nodes ??= this.#access.lister<Node>(resources.nodes))
    await nodes.synced()
    const candidates = pods.filter((pod) => (endpoint ? hasAddress(pod, endpoint.host) : pod.spec?.nodeName))
    const [pod] = candidates
    const advice = permissive ? realContainersAdvice : blockedBySimulationAdvice
    if (!pod) {
      // A chart can register its webhook before the pod exists, and can remove the pod first.
      const all = permissive ? nodes.list() : []
      if (all.length === 0 || !all.every(isSimulatedNode)) return undefined
      return { text: `Service ${service.namespace}/${service.name} has no running pod, and all nodes are simulated.`, isSkipped: true }
    }
    if (!candidates.every((each) => isSimulatedPod(each, nodes.get(each.spec?.nodeName ?? '')))) return undefined
    const simulated = `Pod ${service.namespace}/${pod.metadata.name} is simulated`
    if (!endpoint) {
      const next = permissive ? '' : ` Check its events, and run the server yourself on the Service's target port. ${advice}`
      return { text: `${simulated} and is not ready.${next}`, isSkipped: permissive }
    }
    const closed = closedPortIn(call.error)
    if (permissive && closed) return { text: `${simulated}. ${call.error.slice(call.error.lastIndexOf(closed))}.`, isSkipped: true }
    const host = route?.(endpoint.host) ?? endpoint.host
    const tried = `${simulated}, so ${closed ? 'its address leads to' : 'the API server tried'} ${host}:${endpoint.port}`
    if (permissive && isUnanswered(call)) return { text: `${tried} and found no server that it can trust.`, isSkipped: true }
    const withCa = call.lacksCa ? ', and set the caBundle, which a simulated Job or controller cannot do' : ''
    return { text: `${tried}. Run the server on that address${withCa}. ${advice}`, isSkipped: false }
  }

  /** Returns undefined if the Service does not lead to pods on that port, and no pods if it does not exist. */
  async #selectedPods({ namespace, name, port }: ServicePort): Promise<readonly Pod[] | undefined> {
    const { client } = this.#access
    const service = await ignoreNotFound(client.resource<Service>(resources.services).get(namespace, name))
    if (!service) return []
    const { type, clusterIP, ports = [], selector = {} } = service.spec ?? {}
    const labels = selectorOfLabels(selector)
    if (type === 'ExternalName' || clusterIP === 'None' || labels.empty || !ports.some((each) => each.port === port)) return undefined
    return (await client.resource<Pod>(resources.pods).list({ namespace, labelSelector: labels.text })).items
  }
}

function hasAddress({ status }: Pod, host: string): boolean {
  return status?.podIPs?.some(({ ip }) => ip === host) ?? false
}

/** Without a CA, a failed handshake means that an unrelated program has the port, or a server that cannot be verified. */
function isUnanswered(call: FailedCall): boolean {
  return call.error.includes('connection refused') || (call.lacksCa && /tls|ssl|certificate|EOF|connection reset/i.test(call.error))
}
