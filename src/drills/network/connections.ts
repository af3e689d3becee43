/** Evaluates NetworkPolicies on single connections, so that policies can be graded on simulated workers too. */
import { parseIp } from '../../api/ip.js'
import type { Labels } from '../../api/selectors/label.js'
import type { Namespace } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { type CompiledPolicy, type CompiledRule, compilePolicy, type Direction } from '../../network/policy/compile.js'
import { type PolicyPod, policyPodOf } from '../../network/policy/pod.js'
import { selects } from '../../network/policy/selection.js'
import type { DrillContext } from '../drill.js'
import { livePods } from '../lookup.js'

type Protocol = 'TCP' | 'UDP'

export interface Policies {
  readonly namespaces: readonly Namespace[]
  /** Returns the policies that restrict a pod's connections in one direction. */
  isolating(subject: PolicyPod, direction: Direction): readonly CompiledPolicy[]
  /** Returns whether the policies allow the connection, or undefined if one of the pods does not exist. */
  connects(from: PolicyPod | undefined, to: PolicyPod | undefined, port: number, protocol?: Protocol): boolean | undefined
}

/** Returns a running pod of an application in the drill's namespace. */
export async function peerOf(context: DrillContext, name: string): Promise<PolicyPod | undefined> {
  const pod = (await livePods(context, name)).find(({ status }) => status?.podIP)
  return pod && policyPodOf(pod, pod.spec?.nodeName ?? '')
}

/** Returns a pod that could exist in another namespace. */
export function hypotheticalPeer(namespace: string, labels: Labels): PolicyPod {
  return { key: `${namespace}/imagined`, namespace, labels, addresses: [{ family: 'IPv4', text: '10.244.200.1' }], ports: [], local: true }
}

/** Reads the policies of the drill's namespace. */
export async function readPolicies({ client, namespace }: DrillContext): Promise<Policies> {
  const policies = (await client.resource(resources.networkPolicies).list({ namespace })).items.map(compilePolicy)
  const namespaces = (await client.resource(resources.namespaces).list()).items
  const labelsOf = (name: string) => namespaces.find(({ metadata }) => metadata.name === name)?.metadata.labels
  const isolating: Policies['isolating'] = (subject, direction) =>
    policies.filter((policy) => policy[direction] && selects(policy.subject, subject, labelsOf))
  const connects: Policies['connects'] = (from, to, port, protocol = 'TCP') => {
    if (!from || !to) return undefined
    const allows = (direction: Direction, subject: PolicyPod, peer: PolicyPod) => {
      const applying = isolating(subject, direction)
      const hasPeer = ({ peers }: CompiledRule) =>
        !peers || peers.pods.some((each) => selects(each, peer, labelsOf)) || isInBlocks(peers, peer)
      const rules = applying.flatMap((policy) => policy[direction] ?? [])
      return applying.length === 0 || rules.some((rule) => hasPeer(rule) && hasPort(rule, to, port, protocol))
    }
    return allows('egress', from, to) && allows('ingress', to, from)
  }
  return { namespaces, isolating, connects }
}

function isInBlocks({ blocks }: NonNullable<CompiledRule['peers']>, { addresses }: PolicyPod): boolean {
  return addresses.some(({ text }) => {
    const ip = parseIp(text)
    return ip !== undefined && blocks[ip.family].some(({ first, last }) => first <= ip.value && ip.value <= last)
  })
}

function hasPort({ ports }: CompiledRule, target: PolicyPod, port: number, protocol: Protocol): boolean {
  if (!ports) return true
  const name = target.ports.find((each) => each.port === port && each.protocol === protocol)?.name
  const covers = (ranges: readonly (readonly [number, number])[]) =>
    ranges.length === 0 || ranges.some(([low, high]) => low <= port && port <= high)
  return (
    ports.numbers.some((each) => each.protocol === protocol && covers(each.ranges)) ||
    ports.named.some((each) => each.protocol === protocol && each.name === name)
  )
}
