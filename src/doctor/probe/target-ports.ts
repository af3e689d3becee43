/**
 * Compares each Service's targetPort with the ports on which one of its ready pods listens. A failed connection alone is not a finding,
 * because a NetworkPolicy may block the test pod on purpose.
 */
import { isReady } from '../../api/conditions.js'
import { readySinceMs } from '../../api/pods/pod-state.js'
import type { Pod, Service, ServicePort } from '../../api/types/core-v1.js'
import { isHeadless, targetPort } from '../../controllers/common/service-pods.js'
import { runtimeOf } from '../../test-pods/test-nodes.js'
import type { Check, Finding } from '../findings/check.js'
import { declared } from '../checks/network/container-ports.js'
import { conclusivePolicies } from '../checks/network/policies.js'
import { servicePortPatch } from '../checks/network/services.js'
import { kubectlOn } from '../objects/kubectl.js'
import { PartlyChecked } from '../findings/partly-checked.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectOf } from '../objects/subject.js'
import type { Probing } from './probing.js'
import { connectTo, type Endpoint, listenersIn, type OpenPort, type Reply } from './sockets.js'

interface Target extends Endpoint {
  readonly service: Service
  readonly servicePort: ServicePort
  readonly pod: Pod
  readonly reply?: Reply
}

const targetsMax = 200
/** A pod gets this long to open its ports, because without a readiness probe it is ready before its server listens. */
const startMs = 60_000
/** These are tried, in addition to the declared ports, if the pod's sockets cannot be read. */
const commonPorts = [80, 443, 3000, 5000, 8000, 8080, 8443, 9000]
const inspectionsAtOnce = 10

export const targetPortProbe: Check<Probing> = {
  id: 'probe-target-ports',
  area: 'network',
  title: 'Services whose pods do not listen on the targetPort (needs --probe)',
  explanation: {
    reads: 'Services, pods and the results of connections to their ports.',
    manually: 'Compare the targetPort with the ports on which the pod listens.',
    commands: ['kubectl describe service NAME -n NAMESPACE', 'kubectl exec POD -n NAMESPACE -- netstat -ltn'],
  },
  async run(probing) {
    const { scratch, stations } = probing
    const all = targetsOf(probing.cluster)
    const targets = all.slice(0, targetsMax)
    const replies = await connectTo(scratch, stations[0].client, targets)
    const closed = targets.map((target, at) => ({ ...target, reply: replies[at] })).filter(({ reply }) => reply !== 'open')
    const findings: Finding[] = []
    let unknown = all.length - targets.length
    const inspect = async (target: Target): Promise<void> => {
      const listeners = (await listenersIn(scratch, target.pod)) ?? (await scanned(probing, target))
      if (listeners) findings.push(...findingsOf(target, listeners, probing.cluster.nowMs))
      else unknown++
    }
    for (let at = 0; at < closed.length; at += inspectionsAtOnce) await Promise.all(closed.slice(at, at + inspectionsAtOnce).map(inspect))
    if (unknown === 0) return findings
    throw new PartlyChecked(
      `${unknown} of ${all.length} Service ports are blocked for test pods, or exceed the limit of ${targetsMax}`,
      findings,
    )
  },
}

function targetsOf(cluster: Snapshot): readonly Target[] {
  const realNodes = new Set(cluster.nodes.filter((node) => runtimeOf(node) === 'containers').map(({ metadata }) => metadata.name))
  // Skip headless Services, whose clients choose the port themselves.
  const proxied = cluster.graph.served.filter(({ service }) => !isHeadless(service))
  return proxied.flatMap(({ service, pods }) => {
    // Skip pods on the host network, whose sockets are mixed with the node's.
    const pod = pods.find((each) => isReady(each) && !each.spec?.hostNetwork && realNodes.has(each.spec?.nodeName))
    const ip = pod?.status?.podIP
    if (!pod || !ip) return []
    return (service.spec?.ports ?? []).flatMap((servicePort) => {
      const port = (servicePort.protocol ?? 'TCP') === 'TCP' ? targetPort(pod, servicePort) : undefined
      return port === undefined ? [] : [{ service, servicePort, pod, ip, port }]
    })
  })
}

/** Returns undefined if a NetworkPolicy or the network, and not the pod, may have rejected the connection. */
async function scanned({ cluster, scratch, stations }: Probing, { pod, ip, reply }: Target): Promise<readonly OpenPort[] | undefined> {
  if (reply !== 'refused' || (await conclusivePolicies(cluster)).isolating(pod, 'ingress').length > 0) return undefined
  const ports = [...new Set([...declared(pod).map(({ containerPort }) => containerPort), ...commonPorts])]
  const endpoints = ports.map((port) => ({ ip, port }))
  const replies = await connectTo(scratch, stations[0].client, endpoints)
  const listeners = ports.filter((_, at) => replies[at] === 'open').map((port) => ({ port, isLoopback: false }))
  // An open port shows that the test pod reaches this pod at all.
  return listeners.length > 0 ? listeners : undefined
}

function findingsOf(target: Target, listeners: readonly OpenPort[], nowMs: number): readonly Finding[] {
  const { service, servicePort, pod, port } = target
  const reachable = [...new Set(listeners.filter(({ isLoopback }) => !isLoopback).map((each) => each.port))].sort((a, b) => a - b)
  if (reachable.includes(port)) return []
  const { namespace, name } = service.metadata
  const subject = subjectOf('Service', service)
  const start = `port ${servicePort.port} of Service ${namespace}/${name} has targetPort ${port}, but`
  const finding = {
    about: [subject],
    because: [subject, subjectOf('Pod', pod)],
    evidence: [`a test pod could not connect to pod ${namespace}/${pod.metadata.name} on port ${port}`],
  }
  if (listeners.some((each) => each.port === port))
    return [
      {
        ...finding,
        cause: `${start} its pod listens on that port only at the loopback address`,
        remedy: 'Configure the application to listen on 0.0.0.0 instead of 127.0.0.1 or localhost.',
      },
    ]
  const served = (service.spec?.ports ?? []).filter((each) => each !== servicePort).map((each) => targetPort(pod, each))
  const spare = reachable.filter((each) => !served.includes(each))
  if (spare.length === 0 && nowMs - (readySinceMs(pod) ?? nowMs) < startMs) return []
  // Treat such a port as a risk, because charts often publish a port for a feature that is turned off, such as metrics or TLS.
  const isOptional = reachable.some((each) => served.includes(each)) && (spare.length === 0 || isDeclared(pod, port))
  const cause = `${start} its pod listens on ${reachable.length > 0 ? `port ${reachable.join(', ')}` : 'no port'}`
  const [only] = spare
  if (only !== undefined && spare.length === 1 && !isOptional) {
    const patch = servicePortPatch(service, [servicePort], { targetPort: only })
    return [{ ...finding, cause, remedy: `Set targetPort to ${only}.`, commands: [patch] }]
  }
  const remedy = `Make the application listen on port ${port}, or correct the Service.`
  return [{ ...finding, cause, remedy, commands: [kubectlOn('edit', subject)], ...(isOptional ? { isRisk: true } : {}) }]
}

const isDeclared = (pod: Pod, port: number) => declared(pod).some(({ containerPort }) => containerPort === port)
