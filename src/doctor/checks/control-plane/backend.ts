/** Inspects the Service behind a webhook or an aggregated API. */
import { blockedBySimulationAdvice, closedPortIn, isSimulatedNode, isSimulatedPod, permissiveSimulation } from '../../../api/simulation.js'
import type { ServiceReference } from '../../../api/types/admissionregistration-v1.js'
import type { Deployment } from '../../../api/types/apps-v1.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import { brokenReference } from '../../../dependencies/edges.js'
import { selectsPod, selectsPods } from '../../../dependencies/graph.js'
import { readObject } from '../../reads/read-object.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { networkSubject, type Subject, subjectOf } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { named } from '../../objects/lookups.js'
import { similarServiceText } from '../network/meant-host.js'
import { portNumbers, slicesOf } from '../network/services.js'
import { templatePod } from '../network/templates.js'

export interface BackendName {
  readonly namespace: string
  readonly name: string
  readonly port: number
}

export interface Backend {
  /** The reason why the backend cannot respond, such as "Service policy/webhook does not exist". Undefined if it looks healthy. */
  readonly problem: string | undefined
  /** The Service, its pods and their workloads. */
  readonly because: readonly Subject[]
  /** False if the Service exists, but does not forward the port to pods that it selects. */
  readonly leadsToPods: boolean
  /** Set if the Service does not exist. */
  readonly isMissing?: true
}

/** Reads the Service by name, because it may be outside the selected namespace, and a large cluster has too many endpoints to list. */
export async function backendOf(cluster: Snapshot, { namespace, name, port }: BackendName): Promise<Backend> {
  const called = `Service ${namespace}/${name}`
  const subject = { kind: 'Service', namespace, name }
  // The API server does not validate the Service reference of a webhook as a name.
  const scope = `namespaces/${encodeURIComponent(namespace)}`
  const service = await readObject<Service>(cluster, `/api/v1/${scope}/services/${encodeURIComponent(name)}`)
  if (!service) {
    const problem = `${called} does not exist${similarServiceText(cluster, namespace, name)}`
    return { problem, because: [subject], leadsToPods: true, isMissing: true }
  }
  if (service.spec?.type === 'ExternalName') return { problem: undefined, because: [subject], leadsToPods: false }
  const because = [subject, ...behind(cluster, service)]
  const broken = brokenReference({ service, port })
  if (broken?.rule === 'port')
    return { problem: `${called} has no port ${port}, only ${portNumbers(broken.ports)}`, because, leadsToPods: false }
  const endpoints = (await slicesOf(cluster, service)).flatMap((slice) => slice.endpoints ?? [])
  const isServed = endpoints.some(({ conditions }) => conditions?.ready !== false)
  return { problem: isServed ? undefined : `${called} has no ready pods`, because, leadsToPods: selectsPods(service) }
}

/** Includes the pods that are no longer backends, because an evicted or terminating pod can be the cause. */
function behind({ known: { pods = [], deployments = [] } }: Snapshot, service: Service): readonly Subject[] {
  const isSelected = (each: Deployment): boolean => each.spec?.replicas !== 0 && selectsPod(service, templatePod(each))
  const selected = pods.filter((pod) => selectsPod(service, pod))
  return [
    ...selected.flatMap((pod) => [subjectOf('Pod', pod), networkSubject('Traffic', pod.spec?.nodeName ?? '')]),
    ...deployments.filter(isSelected).map((each) => subjectOf('Deployment', each)),
  ]
}

/** The Service of an admission or conversion webhook. */
export interface WebhookServer extends Backend, BackendName {
  readonly pods: readonly Pod[]
  /** True if its pods are all simulated, or if it has none and they could only be simulated. */
  readonly isSimulated: boolean
  /** True if the API server skips it when it does not respond. */
  readonly isSkipped: boolean
}

export async function webhookServer(cluster: Snapshot, { namespace, name, port = 443 }: ServiceReference): Promise<WebhookServer> {
  const backend = await backendOf(cluster, { namespace, name, port })
  const selected = backend.because.flatMap((each) => (each.kind === 'Pod' && named(cluster.pods, each.name, namespace)) || [])
  const pods = selected.filter(({ spec }) => spec?.nodeName)
  const { nodes = [] } = cluster.known
  const runsNoCode =
    pods.length > 0
      ? pods.every((pod) => isSimulatedPod(pod, named(nodes, pod.spec?.nodeName)))
      : nodes.length > 0 && nodes.every(isSimulatedNode)
  const isSimulated = backend.leadsToPods && runsNoCode
  const isSkipped = isSimulated && (await cluster.text('/readyz?verbose')).body.includes(`[+]${permissiveSimulation} ok`)
  return { ...backend, namespace, name, port, pods, isSimulated, isSkipped }
}

/**
 * Returns a problem if the pods are simulated and no server stands in for them. A developer may run one on the same port, so this sends a
 * GET through the API server's Service proxy, whose error names the address that was tried.
 */
export async function simulationProblem(cluster: Snapshot, server: WebhookServer): Promise<Conclusion | undefined> {
  const { namespace, name, port, problem, isSimulated } = server
  if (problem || !isSimulated) return undefined
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/services/https:${encodeURIComponent(name)}:${port}/proxy/`
  const body = (await cluster.forwarded(path))?.body ?? ''
  const [, refused] = /ECONNREFUSED ([\d.]+:\d+)/.exec(body) ?? []
  const address = refused ?? closedPortIn(body)
  if (!address) return undefined
  return {
    why: `the pods of Service ${namespace}/${name} are simulated, and ${refused ? 'nothing' : 'no trusted server'} listens on ${address}`,
    remedy: `Run the webhook server on ${address}, and put its CA in the caBundle. ${blockedBySimulationAdvice}`,
  }
}
