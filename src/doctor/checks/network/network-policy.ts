/** The checks for NetworkPolicies that block the backends of a Service. */
import { keyOf } from '../../../api/object.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '../../../api/types/networking-v1.js'
import { targetPort } from '../../../controllers/common/service-pods.js'
import { deniedEdge, type DeniedEdge } from '../../../dependencies/edges.js'
import { destinationsOf, type Policies, type PolicyRule, rulesOf } from '../../../dependencies/policies.js'
import type { Direction } from '../../../network/policy/compile.js'
import { ageMs, changedAt, msSince } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { guard, jsonPatch } from '../../objects/kubectl.js'
import { isWork } from '../../logs/entries.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { andMore, firstFew } from '../../objects/text.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { settledMsOf } from '../application/log-surroundings.js'
import { type WorkloadLog, workloadLogs } from '../application/workload-logs.js'
import { concluded, fullOrBrief } from '../../findings/conclusion.js'
import { deniedCall, portGap } from './call-problem.js'
import { declared } from './container-ports.js'
import { isDnsService } from './dns-services.js'
import { ingressRoutesOf } from './ingress-routes.js'
import { allowedTrafficSubject, conclusivePolicies, editPolicy, podSelectorOf, policiesText } from './policies.js'
import { selectorSubject, serviceText } from './services.js'

/** Finds Services whose pods are blocked by NetworkPolicies on every port of the Service. */
export const networkPolicy: Check = {
  id: 'network-policy',
  area: 'network',
  title: 'NetworkPolicies that block all traffic to a Service',
  explanation: {
    reads: 'NetworkPolicies, Services and pods.',
    manually: "For the policies that select the Service's pods, check that an ingress rule allows the target port.",
    commands: ['kubectl describe networkpolicies -n NAMESPACE'],
  },
  async run(cluster) {
    const conclusive = await conclusivePolicies(cluster)
    const closed = cluster.graph.served.flatMap((server) => deniedEdge(conclusive, server) ?? [])
    const workloads = closed.length > 0 ? await workloadLogs(cluster) : []
    return grouped(closed, ({ policies }) => policiesText(policies)).map((group) => {
      const finding = closedServices(cluster, group)
      if (!group.every((edge) => isStillUsed(cluster, edge, workloads))) return finding
      const cause = `no rule of ${policiesText(group[0].policies)} allows traffic to ${serviceText(group[0].service)}, but its pods have logged work`
      return { ...finding, cause, remedy: `The network plugin may not enforce NetworkPolicies. ${finding.remedy}`, isRisk: true }
    })
  },
}

const workEntriesMin = 5
/** A pod without a readiness probe is ready while it still logs the steps of its start. */
const startupWorkMs = 60_000

/** Returns whether the backends have logged work, although they started after the policies and so have no earlier connections. */
function isStillUsed({ nowMs }: Snapshot, { pods, policies }: DeniedEdge, workloads: readonly WorkloadLog[]): boolean {
  const isNewer = (pod: Pod): boolean => policies.every((policy) => msSince(nowMs, changedAt(policy)) > ageMs(nowMs, pod))
  return workloads.some(({ pods: [pod], isReady, digests }) => {
    if (!isReady || !pods.includes(pod) || !isNewer(pod)) return false
    const work = digests.flatMap(({ entries }) => entries).filter(isWork)
    const isProbed = pod.spec?.containers.every(({ readinessProbe }) => readinessProbe)
    const startedMs = settledMsOf(pod) + (isProbed ? 0 : startupWorkMs)
    return work.filter(({ ms }) => ms > startedMs).length >= workEntriesMin
  })
}

function closedServices(cluster: Snapshot, group: readonly [DeniedEdge, ...DeniedEdge[]]): Finding {
  const [{ ports, policies, rules }] = group
  const names = group.map(({ service }) => keyOf(service))
  const targets = ports
    .map(({ port, targetPort = port, protocol = 'TCP' }) => (protocol === 'TCP' ? targetPort : `${targetPort} with protocol ${protocol}`))
    .join(', ')
  const lack = policies.every(({ spec }) => spec?.egress?.length)
    ? 'there are only egress rules, but policyTypes includes Ingress, as it does by default'
    : `there is no ingress rule for the podSelector ${policies.map((each) => podSelectorOf(each).text || '{}').join(' or ')}`
  const gap = portGap(cluster, group[0], rules[0]) ?? lack
  const services = `Service ${names[0]}${andMore(names)}`
  // State only what the policies allow, because the network plugin may not enforce them.
  const symptom = `${policiesText(policies)} ${policies.length === 1 ? 'allows' : 'allow'} no traffic to the ${rules[0] ? 'target ports' : 'pods'} of ${services}`
  return {
    cause: fullOrBrief(`${symptom}: ${gap}`, `a NetworkPolicy isolates ${services}: ${gap}`),
    about: group.map(({ service }) => subjectOf('Service', service)),
    because: group.flatMap(({ service, pods }) => [...pods.map(allowedTrafficSubject), selectorSubject(service)]),
    evidence: [
      rules[0] ? `no ingress rule allows port ${targets} of the pods` : 'no policy that selects the pods has an ingress rule',
      `the podSelector of ${policies[0].metadata.name} is ${podSelectorOf(policies[0]).text || 'empty, which selects every pod'}`,
      ...(names.length > 1 ? [`Services: ${firstFew(names, 5)}`] : []),
    ],
    remedy: `Add an ingress rule for the Service's clients${targets && ` and port ${targets}`}, either in a new NetworkPolicy or in this one.`,
    commands: [editPolicy(policies[0])],
    // Report only a risk, because charts create Services for metrics whether or not anything scrapes them.
    ...(group.every(isForMetrics) ? { isRisk: true } : {}),
  }
}

const isForMetrics = ({ service, ports }: DeniedEdge): boolean =>
  ports.length > 0 && ports.every(({ name }) => /metrics/.test(`${service.metadata.name} ${name}`))

/** The values of app.kubernetes.io/name on the pods of ingress controllers that proxy the traffic themselves. */
const controllerNames = ['ingress-nginx', 'rke2-ingress-nginx', 'nginx-ingress', 'traefik', 'haproxy-ingress']
const applicationOf = ({ metadata }: Pod): string => metadata.labels?.['app.kubernetes.io/name'] ?? ''

/** Finds Ingress backends whose policies admit some clients, but no pod of the ingress controller. */
export const networkPolicyIngress: Check = {
  id: 'network-policy-ingress',
  area: 'network',
  title: 'NetworkPolicies that keep the ingress controller from a backend',
  explanation: {
    reads: 'Ingresses, Services, pods, namespaces and NetworkPolicies.',
    manually: "Check that a policy on the backend's pods admits the namespace and labels of the ingress controller's pods.",
    commands: [
      'kubectl describe networkpolicies -n NAMESPACE',
      'kubectl get pods -A -l app.kubernetes.io/name=ingress-nginx --show-labels',
    ],
  },
  async run(cluster) {
    const policies = await conclusivePolicies(cluster)
    const controllers = cluster.pods.filter((pod) => controllerNames.includes(applicationOf(pod)) && isPodActive(pod) && declared(pod)[0])
    const blocked = cluster.ingresses.flatMap(ingressRoutesOf).flatMap(({ ingress, className, backend }) => {
      const service = cluster.graph.service(ingress.namespace, backend.name)
      // Match the class, because the traffic of another one, such as a cloud load balancer, does not pass through these pods.
      const [proxy, ...others] = controllers.filter((pod) => className && applicationOf(pod).includes(className))
      if (!service || !proxy) return []
      const deniedTo = (caller: Pod) => deniedEdge(policies, { caller, service, pods: cluster.graph.backendsOf(service) })
      const denied = deniedTo(proxy)
      return denied && others.every(deniedTo) ? [{ ingress, proxy, denied }] : []
    })
    return grouped(blocked, ({ denied }) => keyOf(denied.service)).map((group): Finding => {
      const [{ ingress, proxy, denied }] = group
      const symptom = `the controller of ${subjectText(ingress)} cannot reach ${serviceText(denied.service)}`
      return {
        ...concluded(symptom, deniedCall(cluster, proxy, denied)),
        about: group.map((each) => each.ingress),
        evidence: [`ingress controller: ${podsText([proxy])}`],
        confidence: 'likely',
        symptom: 'setting',
      }
    })
  },
}

/** Finds rules that allow the port of a Service. Policies apply after the Service's address is translated, so they need the targetPort. */
export const networkPolicyPorts: Check = {
  id: 'network-policy-ports',
  area: 'network',
  title: "NetworkPolicy rules that allow a Service's port instead of its targetPort",
  explanation: {
    reads: 'NetworkPolicies, Services and pods.',
    manually: 'Check that each rule names the port of the pod. A policy never sees the port of the Service.',
    commands: ['kubectl describe networkpolicies,services -n NAMESPACE'],
  },
  async run(cluster) {
    const policies = await conclusivePolicies(cluster)
    return cluster.networkPolicies.flatMap(
      (policy) => untranslatedPort(cluster, policies, policy, 'ingress') ?? untranslatedPort(cluster, policies, policy, 'egress') ?? [],
    )
  },
}

function untranslatedPort(cluster: Snapshot, policies: Policies, policy: NetworkPolicy, direction: Direction): Finding | undefined {
  const rules = rulesOf([policy], direction)
  if (rules.every(({ ports }) => ports.length === 0)) return undefined
  const subject = subjectOf('NetworkPolicy', policy)
  const isEgress = direction === 'egress'
  const isIsolated = (pod: Pod) => isPodActive(pod) && policies.isolates(policy, pod, direction)
  const client = isEgress ? cluster.pods.find(isIsolated) : undefined
  for (const { service, pods } of cluster.graph.served) {
    const isolated = isEgress ? client : pods.find(isIsolated)
    // Leave the DNS Service to the network-policy-dns check.
    if (!isolated || isDnsService(service)) continue
    const isPeer = (peer: NetworkPolicyPeer) => !isEgress || policies.selects(peer, policy, pods[0])
    // Require a rule that names the backend, because a rule for many workloads may have this number for another of them.
    const isAimed = ({ peers }: PolicyRule) =>
      isEgress ? peers.some((peer) => peer.podSelector?.matchLabels && isPeer(peer)) : policy.spec?.podSelector?.matchLabels
    const { ports = [] } = service.spec ?? {}
    for (const each of ports) {
      const isSame = ({ port, protocol = 'TCP' }: NetworkPolicyPort) => port === each.port && protocol === (each.protocol ?? 'TCP')
      const index = rules.findIndex((rule) => rule.ports.some(isSame) && isAimed(rule))
      if (index < 0 || ports.some((other) => targetPort(pods[0], other) === each.port)) continue
      const [target] = destinationsOf(pods[0], [each])
      if (!target || !policies.denial(isolated, direction, { isPeer, destinations: [target] })) continue
      const unchanged = guard(`/spec/${direction}`, { [index]: policy.spec?.[direction]?.[index] })
      const path = `/spec/${direction}/${index}/ports/${rules[index]?.ports.findIndex(isSame)}/port`
      return {
        cause: `${subjectText(subject)} blocks traffic to ${serviceText(service)}: its ${direction} rule allows the Service's port ${each.port} instead of the targetPort ${target.port}`,
        about: [subject, ...(isEgress ? [] : pods.map(allowedTrafficSubject)), subjectOf('Service', service)],
        evidence: ['a NetworkPolicy applies to the port of the pod'],
        remedy: `Allow port ${target.port}.`,
        commands: [jsonPatch(subject, ...unchanged, { op: 'replace', path, value: target.port })],
      }
    }
  }
  return undefined
}
