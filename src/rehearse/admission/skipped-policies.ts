/** Reports the admission policies that a copy cannot fully evaluate. */
import { groupBy } from '../../api/lists.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import type { MatchResources } from '../../api/types/admissionregistration-v1.js'
import type { Omission } from '../../availability/rehearsal.js'
import { type Warning, warning } from '../../base/warning.js'
import { asOmission } from '../../copy/omissions.js'
import type { Inventory, Workload } from '../inventory.js'
import { someOf } from '../phrases.js'
import { enforcingBindings, type Policy, podPolicies, unmetNeedOf } from '../../copy/policies/policies.js'
import { coversPodRequest } from './rules.js'

type Labels = Readonly<Record<string, string>> | undefined

/** The creation of a pod or of its eviction. */
interface PodRequest {
  readonly subresource: '' | 'eviction'
  readonly labels: Labels
  readonly namespaceLabels: Labels
}

interface SkippedPolicies {
  /** The policies that could deny a request for one of the workloads. */
  readonly omissions: readonly Omission[]
  readonly warnings: readonly Warning[]
}

export function skippedPolicies(inventory: Inventory, workloads: readonly Workload[], hasDrain: boolean): SkippedPolicies {
  const omissions: Omission[] = []
  const warnings: Warning[] = []
  for (const [need, policies] of groupBy(podPolicies(inventory.objects), unmetNeedOf)) {
    if (!need) continue
    const requests = workloads.flatMap((workload) => requestsOf(workload, inventory, hasDrain))
    const denying = policies.filter((policy) => canDeny(policy, inventory, requests))
    const others = policies.filter((policy) => !denying.includes(policy))
    const message = `${describe(denying, need)} Test that on the cluster with --dry-run=server, and then accept the risk in a baseline.`
    omissions.push(...denying.map((policy) => ({ ...asOmission(policy), message })))
    if (others.length > 0)
      warnings.push(warning(describe(others, need), { changesNoResult: 'they match no request for a reported workload' }))
  }
  return { omissions, warnings }
}

function describe(policies: readonly Policy[], need: string): string {
  const names = policies.map(({ kind, metadata }) => `${kind} ${metadata.name}`)
  return `${someOf(names, names.length)} cannot be fully evaluated without ${need}, and may reject new pods or evictions.`
}

function requestsOf({ namespace, object, pods }: Workload, inventory: Inventory, hasDrain: boolean): PodRequest[] {
  if (pods.length === 0) return []
  const namespaceLabels = inventory.namespaces.get(namespace)?.metadata.labels
  const template = object?.spec?.template
  const models = template ? [template, ...pods] : pods
  const creations = models.map(({ metadata }): PodRequest => ({ subresource: '', labels: metadata?.labels, namespaceLabels }))
  // An object selector sees the Eviction, which lacks the labels of its pod.
  return hasDrain ? [...creations, { subresource: 'eviction', labels: {}, namespaceLabels }] : creations
}

/** A mutation can also keep a pod from being admitted or scheduled. */
function canDeny({ kind = '', metadata, spec }: Policy, { objects }: Inventory, requests: readonly PodRequest[]): boolean {
  const matched = matching(requests, spec?.matchConstraints)
  const bindings = enforcingBindings(objects, kind).filter((binding) => binding.spec?.policyName === metadata.name)
  return bindings.some((binding) => matching(matched, binding.spec?.matchResources).length > 0)
}

/** Ignores exclusions and the names of pods, so it can return too many requests but never too few. */
function matching(requests: readonly PodRequest[], match: MatchResources = {}): PodRequest[] {
  const { resourceRules = [], namespaceSelector = {}, objectSelector = {} } = match
  const [namespaces, objects] = [labelSelectorOf(namespaceSelector), labelSelectorOf(objectSelector)]
  const selected = requests.filter(({ labels, namespaceLabels }) => namespaces.matches(namespaceLabels) && objects.matches(labels))
  // A binding without rules matches every request that its policy matches.
  return resourceRules.length === 0
    ? selected
    : selected.filter((request) => resourceRules.some((rule) => coversPodRequest(rule, request.subresource)))
}
