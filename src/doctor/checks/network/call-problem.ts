/** Words the broken rule of an edge from a pod to a Service. */
import type { Pod, Service } from '../../../api/types/core-v1.js'
import type { NetworkPolicy } from '../../../api/types/networking-v1.js'
import { targetPort } from '../../../controllers/common/service-pods.js'
import { brokenRule, type DeniedEdge, type Edge } from '../../../dependencies/edges.js'
import { selectsPod, type ServiceWithPods } from '../../../dependencies/graph.js'
import { destinationsOf, listsPort, type PolicyRule, rulesOf } from '../../../dependencies/policies.js'
import { jsonPatch, kubectlOn } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { allowedText, allowedTrafficSubject, conclusivePolicies, editPolicy, peersText, podSelectorOf, policiesText } from './policies.js'
import { labelsText, portNumbers } from './services.js'

/** Returns why the caller cannot use the Service. It leaves a lack of ready backends to the findings about the Service. */
export async function callProblem(
  cluster: Snapshot,
  caller: Pod,
  service: Service,
  { port, protocol }: Pick<Edge, 'port' | 'protocol'>,
): Promise<Conclusion | undefined> {
  // Skip a pod's own Service, whose address the pod may only advertise.
  if (selectsPod(service, caller)) return undefined
  const policies = cluster.known.networkPolicies && (await conclusivePolicies(cluster))
  const broken = brokenRule(cluster.graph, { caller, service, port, protocol }, policies)
  const subject = subjectOf('Service', service)
  switch (broken?.rule) {
    case 'port':
      return {
        why: `Service ${subject.name} exposes only port ${portNumbers(broken.ports)}`,
        remedy: "Configure the application to use the Service's port, or add this port to the Service.",
        because: [subject],
      }
    case 'protocol':
      return {
        why: `port ${broken.ports[0]?.port} of Service ${subject.name} has protocol ${broken.ports[0]?.protocol ?? 'TCP'}, not ${protocol}`,
        remedy: `Correct the protocol of the Service's port, or add a port for ${protocol}.`,
        commands: [kubectlOn('edit', subject)],
        because: [subject],
      }
    case 'local-backends':
      return {
        why: `Service ${subject.name} has internalTrafficPolicy Local and no pod on node ${caller.spec?.nodeName}`,
        remedy: 'Set internalTrafficPolicy to Cluster, or run the server on every node.',
        commands: [jsonPatch(subject, { op: 'replace', path: '/spec/internalTrafficPolicy', value: 'Cluster' })],
        because: [subject],
      }
    case 'allowed':
      return deniedCall(cluster, caller, broken)
    default:
      return undefined
  }
}

/** Explains a denied edge by the rule that comes closest to allowing it. */
export function deniedCall(cluster: Snapshot, caller: Pod, denied: DeniedEdge): Conclusion {
  const { service, pods, ports, direction, policies, rules } = denied
  const other = direction === 'egress' ? pods[0] : caller
  const targets = ports.map((each) => targetPort(pods[0], each) ?? each.port).join(' or ')
  const subjects = policies.map((each) => subjectOf('NetworkPolicy', each))
  // Skip the rule for DNS, which is not meant for this traffic.
  const near = rules.filter((rule) => !rule.ports.some(({ port }) => port === 53))
  const closest = near.find(({ hasPort }) => hasPort) ?? near.find(({ hasPeer }) => hasPeer)
  const gap = closest?.hasPort
    ? `the ${direction} rule of ${policiesText([closest.policy])} requires ${peersText(closest.peers)}, but ${cluster.ownerText(other)} has the labels ${identityText(other)}`
    : portGap(cluster, denied, closest)
  const lack = `${direction} rule of ${policiesText(policies)} allows that traffic`
  const remedy = `Add an ${direction} rule for port ${targets} and the pods with ${identityText(other)} in namespace ${other.metadata.namespace}.`
  return {
    why: gap ?? `no ${lack}`,
    remedy: gap && !closest ? `No ${lack}. ${remedy}` : remedy,
    commands: [editPolicy(closest?.policy ?? policies[0])],
    because: [subjectOf('Service', service), ...subjects, ...pods.map(allowedTrafficSubject)],
  }
}

/** Returns a clause on the field in which a policy misses a Service's ports. `closest` applies to the traffic, but has other ports. */
export function portGap(cluster: Snapshot, denied: DeniedEdge, closest: PolicyRule | undefined): string | undefined {
  const { service, pods, direction } = denied
  const owner = cluster.ownerText(pods[0])
  const openedBy = (policy: NetworkPolicy) =>
    direction === 'ingress' ? cluster.graph.served.filter((each) => opensPort(policy, each)) : []
  const isInUse = (policy: NetworkPolicy) => openedBy(policy).some((each) => podSelectorOf(policy).matches(each.pods[0].metadata.labels))

  const unused = direction === 'ingress' && cluster.networkPolicies.find((policy) => opensPort(policy, denied) && !isInUse(policy))
  if (unused)
    return `${policiesText([unused])} has the port, but its podSelector ${podSelectorOf(unused).text} misses ${owner} (${identityText(pods[0])})`
  if (!closest) return undefined

  const { policy, ports } = closest
  const selector = podSelectorOf(policy).text
  const [meant] = openedBy(policy)
  if (meant && !selector)
    return `the empty podSelector of ${policiesText([policy])} selects every pod, but allows only ${allowedText(ports)} (for ${identityText(meant.pods[0])})`
  const targets = (service.spec?.ports ?? []).map((port) => {
    const target = targetPort(pods[0], port) ?? port.targetPort
    return typeof port.targetPort === 'string' ? `containerPort ${target} of ${owner}` : `targetPort ${target}`
  })
  const scope = isInUse(policy) ? ` with podSelector ${selector}` : ''
  return `${policiesText([policy])}${scope} allows ${allowedText(ports)}, but Service ${service.metadata.name} uses ${targets.join(', ')}`
}

function opensPort(policy: NetworkPolicy, { service, pods }: ServiceWithPods): boolean {
  if (policy.metadata.namespace !== service.metadata.namespace) return false
  const allowed = rulesOf([policy], 'ingress').flatMap(({ ports }) => ports)
  return destinationsOf(pods[0], service.spec?.ports).some((each) => listsPort(allowed, each))
}

/** Matches the labels that controllers add to each pod or revision, which do not identify a workload. */
const generated = /hash$|pod-name$|pod-index$|generation$|controller-uid$/

const identityText = ({ metadata: { labels = {} } }: Pod): string =>
  labelsText(Object.fromEntries(Object.entries(labels).filter(([key]) => !generated.test(key)))) || 'no labels'
