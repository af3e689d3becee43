/**
 * Incrementally translates the cluster's NetworkPolicies into the ruleset of one node.
 *
 * When a policy selects a local pod, the pod's address is added to the verdict map of that direction. It jumps to a chain for exactly the
 * policies that select the pod, which drops all traffic that none of them allows. Pods that no policy selects are in no map, and policies
 * that select no local pod need no sets or chains. See `holdChain` for pods whose address is not known yet.
 */
import type { IpFamily } from '../../api/ip.js'
import type { Labels } from '../../api/selectors/label.js'
import type { NetworkPolicy } from '../../api/types/networking-v1.js'
import type { Rule } from '../ruleset/rule.js'
import type { Ruleset } from '../ruleset/ruleset.js'
import { SelectionIndex } from './selection-index.js'
import { compilePolicy, type CompiledPolicy, type Direction } from './compile.js'
import type { PolicyPod } from './pod.js'
import { type PolicyRules, policyRules } from './policy-rules.js'

interface Policy {
  readonly compiled: CompiledPolicy
  /** Set only while a chain uses the rules. */
  rules: PolicyRules | undefined
  readonly groups: Set<Group>
}

/** The local pods that the same policies isolate in one direction. They share a chain. */
interface Group {
  readonly id: string
  readonly direction: Direction
  readonly chain: string
  readonly policies: readonly string[]
  pods: number
}

/** The state of a local pod in the ruleset. */
interface LocalPod {
  readonly addresses: PolicyPod['addresses']
  readonly ingress: Group | undefined
  readonly egress: Group | undefined
}

const directions: readonly Direction[] = ['ingress', 'egress']
const addressType = { IPv4: 'ipv4_addr', IPv6: 'ipv6_addr' } as const

/** Returns the name of the map from a pod's address to its chain. */
export function isolationMap(direction: Direction, family: IpFamily): string {
  return `${direction}-${family === 'IPv4' ? '4' : '6'}`
}

/** Returns the name of the set that matches traffic from a pod to itself, which no policy can block. */
export function selfSet(family: IpFamily): string {
  return `self-${family === 'IPv4' ? '4' : '6'}`
}

/** Returns the name of the set of local pod addresses whose isolation has been determined. */
export function knownSet(family: IpFamily): string {
  return `known-${family === 'IPv4' ? '4' : '6'}`
}

/**
 * Returns the name of the chain for local addresses that belong to no known pod yet. It drops packets while an isolated pod is waiting for
 * its IP, because Kubernetes requires such a pod to be isolated before it starts. At other times it passes them, so that pods without
 * policies need not wait for their status.
 */
export function holdChain(direction: Direction): string {
  return `${direction}-unknown`
}

export interface PoliciesOptions {
  readonly ruleset: Ruleset
  readonly families: readonly IpFamily[]
}

export class Policies {
  readonly #options: PoliciesOptions
  readonly #selections: SelectionIndex
  readonly #policies = new Map<string, Policy>()
  /** The keys of the policies, by the key of the selection that they isolate. */
  readonly #bySubject = new Map<string, Set<string>>()
  readonly #policiesOfPod = new Map<string, Set<string>>()
  readonly #groups = new Map<string, Group>()
  readonly #local = new Map<string, LocalPod>()
  /** The last pod that had each address. */
  readonly #owners = new Map<string, string>()
  readonly #unsettledPods = new Set<string>()
  readonly #unsettledGroups = new Set<Group>()
  #chainsMade = 0
  /** The isolated pods that have no IP yet, and whether the hold chain drops packets, for each direction. */
  readonly #expected = { ingress: new Set<string>(), egress: new Set<string>() }
  readonly #isHolding = { ingress: false, egress: false }

  constructor(options: PoliciesOptions) {
    this.#options = options
    const { ruleset, families } = options
    this.#selections = new SelectionIndex({
      ...options,
      changed: ({ selection, members }, key) => this.#chosen(selection.key, key, members.has(key)),
    })
    for (const family of families) {
      ruleset.define({ name: selfSet(family), type: `${addressType[family]} . ${addressType[family]}` })
      for (const direction of directions)
        ruleset.define({ name: isolationMap(direction, family), type: addressType[family], verdicts: true })
      ruleset.define({ name: knownSet(family), type: addressType[family] })
    }
    for (const direction of directions) ruleset.setChain(holdChain(direction), [])
  }

  setPod(pod: PolicyPod): void {
    this.#selections.setPod(pod)
    if (pod.local || this.#local.has(pod.key)) this.#unsettledPods.add(pod.key)
  }

  deletePod(key: string): void {
    this.#selections.deletePod(key)
    if (this.#local.has(key)) this.#unsettledPods.add(key)
  }

  setNamespace(name: string, labels: Labels | undefined): void {
    this.#selections.setNamespace(name, labels)
  }

  setPolicy(object: NetworkPolicy): void {
    const compiled = compilePolicy(object)
    const { key, subject } = compiled
    const old = this.#policies.get(key)
    // Acquire the new sets before releasing the old ones, so that shared sets are kept.
    const policy: Policy = { compiled, rules: old?.rules && this.#rulesOf(compiled), groups: old?.groups ?? new Set() }
    const choice = this.#selections.acquire(subject)
    if (old) this.#forget(old)
    this.#policies.set(key, policy)
    let same = this.#bySubject.get(subject.key)
    if (!same) this.#bySubject.set(subject.key, (same = new Set()))
    same.add(key)
    for (const pod of choice.members.keys()) this.#join(pod, key)
    for (const group of policy.groups) this.#unsettledGroups.add(group)
  }

  deletePolicy(key: string): void {
    const policy = this.#policies.get(key)
    if (!policy) return
    this.#policies.delete(key)
    // Remove the chains first, because they refer to the policy's sets.
    this.#forget({ ...policy, rules: undefined })
    this.#settlePods()
    policy.rules?.release()
  }

  /** Applies all pending changes to the ruleset. It is cheap if there are none. */
  settle(): void {
    this.#settlePods()
    for (const group of this.#unsettledGroups)
      if (this.#groups.get(group.id) === group)
        this.#options.ruleset.setChain(group.chain, this.#chainRules(group.direction, group.policies))
    this.#unsettledGroups.clear()
    for (const direction of directions) {
      const isHolding = this.#expected[direction].size > 0
      if (isHolding === this.#isHolding[direction]) continue
      this.#isHolding[direction] = isHolding
      this.#options.ruleset.setChain(holdChain(direction), isHolding ? [{ verdict: 'drop' }] : [])
    }
  }

  counts(): { readonly policies: number; readonly pods: number; readonly isolatedPods: number } {
    return { policies: this.#policies.size, pods: this.#selections.podCount, isolatedPods: this.#isolatedCount() }
  }

  #isolatedCount(): number {
    let count = 0
    for (const { ingress, egress } of this.#local.values()) if (ingress || egress) count++
    return count
  }

  #rulesOf(compiled: CompiledPolicy): PolicyRules {
    return policyRules(compiled, this.#selections, this.#options.families)
  }

  /** Detaches a policy from its pods, and releases its selection and sets. */
  #forget({ compiled: { key, subject }, rules }: Policy): void {
    const same = this.#bySubject.get(subject.key)
    same?.delete(key)
    if (same?.size === 0) this.#bySubject.delete(subject.key)
    const choice = this.#selections.acquire(subject)
    for (const pod of choice.members.keys()) this.#leave(pod, key)
    this.#selections.release(subject)
    this.#selections.release(subject)
    rules?.release()
  }

  #chosen(subject: string, pod: string, isChosen: boolean): void {
    for (const policy of this.#bySubject.get(subject) ?? []) {
      if (isChosen) this.#join(pod, policy)
      else this.#leave(pod, policy)
    }
  }

  #join(pod: string, policy: string): void {
    let policies = this.#policiesOfPod.get(pod)
    if (!policies) this.#policiesOfPod.set(pod, (policies = new Set()))
    policies.add(policy)
    this.#unsettledPods.add(pod)
  }

  #leave(pod: string, policy: string): void {
    const policies = this.#policiesOfPod.get(pod)
    policies?.delete(policy)
    if (policies?.size === 0) this.#policiesOfPod.delete(pod)
    this.#unsettledPods.add(pod)
  }

  #settlePods(): void {
    for (const key of this.#unsettledPods) this.#isolate(key)
    this.#unsettledPods.clear()
  }

  #isolate(key: string): void {
    const pod = this.#selections.pod(key)
    const old = this.#local.get(key)
    // The new groups are entered before the old ones are left: a policy that is in both keeps its sets.
    const [ingress, egress] = directions.map((direction) => (pod?.local ? this.#enter(key, direction) : undefined))
    const addresses = (pod?.local ? pod.addresses : []).filter(({ family }) => this.#options.families.includes(family))
    if (pod?.local) this.#local.set(key, { addresses, ingress, egress })
    else this.#local.delete(key)
    const isWaitingForIp = pod?.addresses.length === 0
    this.#expect('ingress', key, isWaitingForIp && ingress !== undefined)
    this.#expect('egress', key, isWaitingForIp && egress !== undefined)
    for (const { family, text } of addresses) {
      this.#owners.set(text, key)
      this.#options.ruleset.add(knownSet(family), text)
      this.#options.ruleset.add(selfSet(family), `${text} . ${text}`)
      this.#options.ruleset.setVerdict(isolationMap('ingress', family), text, ingress?.chain)
      this.#options.ruleset.setVerdict(isolationMap('egress', family), text, egress?.chain)
    }
    if (old) this.#lift(key, old, addresses)
  }

  #lift(key: string, { addresses, ingress, egress }: LocalPod, kept: PolicyPod['addresses']): void {
    for (const { family, text } of addresses) {
      this.#options.ruleset.remove(knownSet(family), text)
      this.#options.ruleset.remove(selfSet(family), `${text} . ${text}`)
      // If another pod has taken over the address, keep that pod's verdict.
      if (this.#owners.get(text) !== key || kept.some((address) => address.text === text)) continue
      this.#owners.delete(text)
      for (const direction of directions) this.#options.ruleset.setVerdict(isolationMap(direction, family), text, undefined)
    }
    for (const group of [ingress, egress]) if (group) this.#exit(group)
  }

  #expect(direction: Direction, key: string, isExpected: boolean): void {
    if (isExpected) this.#expected[direction].add(key)
    else this.#expected[direction].delete(key)
  }

  #enter(pod: string, direction: Direction): Group | undefined {
    const policies = [...(this.#policiesOfPod.get(pod) ?? [])].filter((key) => this.#policies.get(key)?.compiled[direction]).sort()
    if (policies.length === 0) return undefined
    const id = `${direction} ${policies.join(' ')}`
    let group = this.#groups.get(id)
    if (!group) {
      group = { id, direction, policies, chain: `${direction}-pods-${++this.#chainsMade}`, pods: 0 }
      this.#groups.set(id, group)
      for (const key of policies) {
        const policy = this.#policies.get(key) as Policy
        policy.groups.add(group)
        policy.rules ??= this.#rulesOf(policy.compiled)
      }
      this.#options.ruleset.setChain(group.chain, this.#chainRules(direction, policies))
    }
    group.pods++
    return group
  }

  #exit(group: Group): void {
    group.pods--
    if (group.pods > 0) return
    this.#groups.delete(group.id)
    this.#options.ruleset.dropChain(group.chain)
    for (const key of group.policies) {
      const policy = this.#policies.get(key)
      policy?.groups.delete(group)
      if (policy?.groups.size !== 0) continue
      policy.rules?.release()
      policy.rules = undefined
    }
  }

  #chainRules(direction: Direction, policies: readonly string[]): Rule[] {
    const allowing = policies.flatMap((key) => this.#policies.get(key)?.rules?.[direction] ?? [])
    return [...allowing, { verdict: 'drop' }]
  }
}
