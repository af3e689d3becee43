/** The checks that compare a Service's target ports with the ports of its backends. */
import { isReady } from '../../../api/conditions.js'
import type { ContainerPort, Pod, Service, ServicePort } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { isHeadless, targetPort } from '../../../controllers/common/service-pods.js'
import type { ServiceWithPods } from '../../../dependencies/graph.js'
import { destinationsOf } from '../../../dependencies/policies.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { isPrinted } from '../../objects/unknown-spec.js'
import { grouped, podsText } from '../../objects/workloads.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { containersOf, declared, mentions, numberOf, passesProbe, portsText, probedPorts } from './container-ports.js'
import { confirmation } from './service-doubts.js'
import { labelsText, selectorSubject, servicePortPatch, serviceText } from './services.js'

/**
 * Finds target ports that no pod has. A named port must be declared, or it has no endpoints. A number is reported only if the pod does not
 * mention it, and declares a port that no Service targets.
 */
export const servicePorts: Check = {
  id: 'service-ports',
  area: 'network',
  title: 'Services whose targetPort matches no container port',
  explanation: {
    reads: 'Services and pods.',
    manually: "Compare the Service's targetPort and protocol with the container ports.",
    commands: ['kubectl describe service NAME -n NAMESPACE', 'kubectl describe pod POD -n NAMESPACE'],
  },
  run: (cluster) =>
    proxied(cluster).flatMap((server) =>
      (server.service.spec?.ports ?? []).flatMap((port) => {
        const problem =
          typeof port.targetPort === 'string'
            ? unknownName(cluster, server, port)
            : (wrongProtocol(cluster, server, port) ?? doubtfulNumber(cluster, server, port))
        if (!problem) return []
        const { service, pods } = server
        const { why, ...details } = problem
        return {
          cause: `port ${port.port} of ${serviceText(service)} ${why}`,
          about: [subjectOf('Service', service)],
          because: [selectorSubject(service)],
          evidence: [`${podsText(pods)}, selected by ${labelsText(service.spec?.selector ?? {})}: ${portsText(declared(pods[0]))}`],
          ...details,
        }
      }),
    ),
}

/** Skips headless Services, whose clients choose the port themselves. */
const proxied = ({ graph }: Snapshot): readonly ServiceWithPods[] => graph.served.filter(({ service }) => !isHeadless(service))

/** Returns the protocols that any Service forwards to a port of the pod. */
function forwardedTo({ graph }: Snapshot, pod: Pod, target: number): readonly string[] {
  const destinations = graph.servicesOf(pod).flatMap((service) => (isHeadless(service) ? [] : destinationsOf(pod, service.spec?.ports)))
  return destinations.filter(({ port }) => port === target).map(({ protocol }) => protocol)
}

function unknownName(cluster: Snapshot, { service, pods }: ServiceWithPods, port: ServicePort): Conclusion | undefined {
  if (pods.some((pod) => targetPort(pod, port))) return undefined
  const names = declared(pods[0]).flatMap(({ name, protocol = 'TCP' }) => (name ? [`${name}/${protocol}`] : []))
  // The descriptions of older kubectl versions lack the names.
  if (names.length === 0 && isPrinted(pods[0])) return undefined
  return {
    why: `targets port "${port.targetPort}" (${port.protocol ?? 'TCP'}), which is not among the ports of ${cluster.ownerText(pods[0])}${names.length > 0 ? ` (${names.join(', ')})` : ''}`,
    remedy: 'Declare a container port with that name, or correct targetPort. If these are the wrong pods, correct the selector.',
    commands: [targetPortCommand(service, port, declared(pods[0]))],
  }
}

/** Matches the name or appProtocol of a port that needs TCP. It omits "https", which may be QUIC. */
const tcpName = /\b(?:tcp|http2?|h2c|grpc|wss?|redis|mysql|postgres(?:ql)?|mongo(?:db)?|amqp|kafka)\b/
/** Matches the name or number of a datagram port whose server often accepts probes over TCP. */
const datagramName = /udp|sctp|dns|quic|http-?3|syslog|statsd|\b(?:h3|53|514|8125)\b/

/** Ignores a protocol that another Service port forwards to the target, because that server may speak both. */
function wrongProtocol(cluster: Snapshot, { service, pods }: ServiceWithPods, port: ServicePort): Conclusion | undefined {
  const { protocol: own = 'TCP', name = '', appProtocol = '' } = port
  const target = numberOf(port)
  const forwarded = forwardedTo(cluster, pods[0], target)
  const protocols = pods.flatMap(declared).flatMap(({ containerPort, protocol = 'TCP' }) => (containerPort === target ? [protocol] : []))
  const correction = (protocol: typeof own, proof: string): Conclusion => ({
    why: `forwards ${own}, but ${proof}`,
    remedy: 'Correct the protocol.',
    commands: [servicePortPatch(service, [port], { protocol })],
  })
  // Do not count a container port as proof of TCP, because that protocol is the default.
  const other = protocols.find((protocol) => !forwarded.includes(protocol))
  if (other && !protocols.includes('TCP') && !protocols.includes(own))
    return correction(other, `its pods declare port ${target} as ${other}`)

  if (forwarded.includes('TCP') || datagramName.test(`${name} ${appProtocol} ${port.port}`)) return undefined
  const probed = pods.find((pod) => passesProbe(pod, target))
  const application = protocols.includes(own) ? undefined : tcpName.exec(`${name} ${appProtocol}`)?.[0]
  if (!probed && !application) return undefined
  const proof = probed
    ? `${cluster.ownerText(probed)} serves port ${target} with protocol TCP, as its probe shows`
    : `it is declared as ${application}, which needs protocol TCP`
  const problem = correction('TCP', proof)
  if (probed && application) return problem
  // With only one sign of TCP, wait for a failing client.
  return { why: problem.why, remedy: "If the clients use TCP, correct the protocol of the Service's port.", isLatent: true }
}

/** Matches the ports for metrics, health and a mesh, which often have no Service. */
const auxiliaryName = /metric|prom|health|probe|live|ready|admin|debug|status|linkerd/

function doubtfulNumber(cluster: Snapshot, server: ServiceWithPods, port: ServicePort): Conclusion | undefined {
  const { service, pods } = server
  const target = numberOf(port)
  // Accept a container without declared ports, because it may listen on any.
  if (pods.flatMap(containersOf).some((container) => !container.ports?.length || mentions(container, target))) return undefined
  const spare = declared(pods[0])
    .filter(({ name = '' }) => name === port.name || !auxiliaryName.test(name))
    .filter(({ containerPort }) => forwardedTo(cluster, pods[0], containerPort).length === 0)
  if (spare.length === 0) return undefined
  const isProbed = spare.some(({ containerPort }) => passesProbe(pods[0], containerPort))
  return {
    why: `has targetPort ${target}, but ${cluster.ownerText(pods[0])} declares containerPort ${spare.map(({ containerPort }) => containerPort).join(', ')}`,
    remedy: `If nothing listens on port ${target}, correct targetPort.`,
    commands: [targetPortCommand(service, port, spare)],
    confidence: 'likely',
    symptom: confirmation(cluster, server, isProbed),
    isGuess: true,
  }
}

/** Returns a patch only if the pods leave one port to choose, and it has the same protocol. */
function targetPortCommand(service: Service, port: ServicePort, [only, ...others]: readonly ContainerPort[]): string {
  const isClear = only && others.length === 0 && (only.protocol ?? 'TCP') === (port.protocol ?? 'TCP')
  return isClear ? servicePortPatch(service, [port], { targetPort: only.containerPort }) : kubectlOn('edit', subjectOf('Service', service))
}

/** Finds Services that send a share of their requests to another application. Stable and canary versions of one application are fine. */
export const serviceForeignPods: Check = {
  id: 'service-foreign-pods',
  area: 'network',
  title: 'Services whose selector also matches pods that do not serve their ports',
  explanation: {
    reads: 'Services and pods.',
    manually: 'List the pods that the selector matches, and check that all of them serve the port.',
    commands: ['kubectl get pods -n NAMESPACE -l SELECTOR'],
  },
  run: (cluster) => proxied(cluster).flatMap((server) => foreignPods(cluster, server) ?? []),
}

function foreignPods(cluster: Snapshot, { service, pods }: ServiceWithPods): Finding | undefined {
  const { ownerText } = cluster
  // Skip named ports, because a pod that lacks one gets no traffic for it.
  const targets = (service.spec?.ports ?? []).filter(({ targetPort }) => typeof targetPort !== 'string').map(numberOf)
  const workloads = grouped(pods.filter(isReady), ownerText)
  const serves = (pod: Pod) => declared(pod).some(({ containerPort }) => targets.includes(containerPort))
  const server = workloads.find((group) => group.some(serves))?.[0]
  if (!server) return undefined
  // Another workload may serve the Service's other ports, but it still gets a share of the requests for these.
  const served = targets.filter((port) => declared(server).some(({ containerPort }) => containerPort === port))
  const isForeign = (pod: Pod) =>
    !containersOf(pod).some((container) => served.some((port) => mentions(container, port))) && programOf(pod) !== programOf(server)
  const foreign = workloads.find((group) => group.every(isForeign))
  if (!foreign) return undefined
  const { namespace, name } = service.metadata
  const [stray] = foreign
  const distinct = Object.entries(server.metadata.labels ?? {}).filter(
    ([key, value]) => stray.metadata.labels?.[key] !== value && !perPodLabel.test(key),
  )
  const selector = labelsText({ ...service.spec?.selector, ...Object.fromEntries(distinct.slice(0, 1)) })
  return {
    cause: `the selector of Service ${namespace}/${name}${distinct[0] ? ` lacks ${distinct[0].join('=')}, so it` : ''} also matches ${ownerText(stray)}, which does not declare port ${served.join(', ')}`,
    about: [subjectOf('Service', service)],
    evidence: [
      `${labelsText(service.spec?.selector ?? {})} matches ${podsText(foreign)}: ${portsText(declared(stray))}`,
      `${ownerText(server)}: ${portsText(declared(server))}`,
    ],
    remedy: distinct.length > 0 ? 'Narrow the selector.' : 'Label the pods of the two workloads differently, and select only the server.',
    commands: distinct.length > 0 ? [sh`kubectl set selector service ${name} ${selector} -n ${namespace}`] : [],
    confidence: 'likely',
    symptom: confirmation(cluster, { service, pods }, containersOf(stray).flatMap(probedPorts).length > 0),
    isGuess: true,
  }
}

/** A selector with one of these labels would match a single pod, or stop matching at the next rollout. */
const perPodLabel = /(hash|generation|pod-name|pod-index|version|chart)$/

/** Identifies what a pod runs, whatever its version. */
const programOf = (pod: Pod): string =>
  JSON.stringify(containersOf(pod).map(({ image = '', command, args }) => [image.replace(/(:[^/@]*)?(@.*)?$/, ''), command, args]))
