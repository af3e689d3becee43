import { parseIp } from '../../../api/ip.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { NetworkPolicy, NetworkPolicyPeer } from '../../../api/types/networking-v1.js'
import { podIps } from '../../../controllers/common/service-pods.js'
import { type Denial, type Destination, destinationsOf, type Traffic } from '../../../dependencies/policies.js'
import { type RangesByFamily, rangesOf } from '../../../network/policy/ranges.js'
import type { Check, Finding } from '../../findings/check.js'
import { jsonPatch } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { lookupsSubject, subjectOf } from '../../objects/subject.js'
import { andMore } from '../../objects/text.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { isDnsService } from './dns-services.js'
import { allowedText, conclusivePolicies, peersText, podSelectorOf, policiesText } from './policies.js'

/** The address of NodeLocal DNSCache. */
const nodeLocalAddress = '169.254.20.10'

const dnsPort: Destination = { port: 53, protocol: 'UDP' }

/** Finds pods that may connect to others but cannot resolve their names. Egress policies often lack a rule for DNS. */
export const networkPolicyDns: Check = {
  id: 'network-policy-dns',
  area: 'network',
  title: 'NetworkPolicies that block pods from reaching cluster DNS',
  explanation: {
    reads: 'NetworkPolicies, pods, namespaces and the DNS Service.',
    manually: 'For the egress policies that select a pod, check that a rule allows port 53/UDP to the DNS pods.',
    commands: ['kubectl describe networkpolicies -n NAMESPACE'],
  },
  async run(cluster) {
    const policies = await conclusivePolicies(cluster)
    const lookups = dnsTraffic(cluster)
    const clients = cluster.pods.filter((pod) => isPodActive(pod) && (pod.spec?.dnsPolicy ?? 'ClusterFirst') === 'ClusterFirst')
    return grouped(clients, (pod) => policiesText(policies.isolating(pod, 'egress'))).flatMap((pods) => {
      const denial = policies.denial(pods[0], 'egress', lookups ?? { isPeer: maySelectDns, destinations: [dnsPort] })
      if (!denial) return []
      // Denying all egress for selected pods is deliberate. For a whole namespace, it is a default that other rules should extend.
      const isDeliberate = denial.rules.length === 0 && !denial.policies.some((policy) => podSelectorOf(policy).empty)
      const isUncertain = !lookups && denial.rules.some(({ hasPort }) => hasPort)
      return findingOf(cluster, pods, denial, isDeliberate || isUncertain)
    })
  },
}

/** Returns the traffic to cluster DNS, or undefined if its pods are not visible. */
function dnsTraffic({ graph }: Snapshot): Traffic | undefined {
  const server = graph.served.find(({ service }) => isDnsService(service))
  if (!server) return undefined
  const { service, pods } = server
  const addresses = [nodeLocalAddress, ...(service.spec?.clusterIPs ?? []), ...pods.flatMap(podIps)].flatMap((ip) => parseIp(ip) ?? [])
  const hasAddress = (ranges: RangesByFamily) =>
    addresses.some(({ family, value }) => ranges[family].some(({ first, last }) => first <= value && value <= last))
  const ports = service.spec?.ports?.filter(({ port, protocol }) => port === 53 && protocol === 'UDP')
  return {
    isPeer: (peer, policy) =>
      peer.ipBlock ? hasAddress(rangesOf([peer.ipBlock])) : pods.some((pod) => graph.policies.selects(peer, policy, pod)),
    destinations: [dnsPort, ...pods.flatMap((pod) => destinationsOf(pod, ports))],
  }
}

/** Rejects only a peer in an application's own namespace, because DNS rarely runs there. */
const maySelectDns = ({ ipBlock, namespaceSelector }: NetworkPolicyPeer, { metadata }: NetworkPolicy): boolean =>
  Boolean(ipBlock ?? namespaceSelector) || metadata.namespace === 'kube-system'

function findingOf(cluster: Snapshot, pods: readonly [Pod, ...Pod[]], { policies, rules }: Denial, isLatent: boolean): Finding {
  const workloads = [...new Set(pods.map(cluster.ownerText))]
  return {
    cause: `${policiesText(policies)} ${policies.length === 1 ? 'blocks' : 'block'} ${workloads[0]}${andMore(workloads)} from reaching cluster DNS, so name lookups fail: ${gapText(rules)}`,
    // An isolated pod may fail for any reason, so the policy explains only its failed lookups.
    about: pods.flatMap((pod) => [...(isLatent ? [] : [subjectOf('Pod', pod)]), lookupsSubject(pod)]),
    evidence: [`${podsText(pods)}: no egress rule allows port 53/UDP to cluster DNS`],
    remedy: 'Allow egress to ports 53/UDP and 53/TCP in namespace kube-system.',
    commands: [dnsPatch(policies[0])],
    confidence: 'likely',
    symptom: 'setting',
    isGuess: true,
    ...(isLatent ? { isLatent } : {}),
  }
}

function gapText(rules: Denial['rules']): string {
  const closest = rules.find(({ ports }) => ports.some(({ port, protocol }) => port === 53 || protocol === 'UDP'))
  if (!closest) return 'no egress rule has port 53'
  return `the closest egress rule ${closest.hasPort ? `requires ${peersText(closest.peers)}` : `allows only ${allowedText(closest.ports)}`}`
}

function dnsPatch(policy: NetworkPolicy): string {
  const rule = {
    to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } } }],
    ports: ['UDP', 'TCP'].map((protocol) => ({ protocol, port: 53 })),
  }
  const addition = policy.spec?.egress?.length ? { path: '/spec/egress/-', value: rule } : { path: '/spec/egress', value: [rule] }
  return jsonPatch(subjectOf('NetworkPolicy', policy), { op: 'add', ...addition })
}
