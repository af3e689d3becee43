/** Selects the admission policies that the API servers of a running copy enforce. */
import type { UnknownObject } from '../../api/object.js'
import type { NamedRuleWithOperations } from '../../api/types/admissionregistration-v1.js'
import type { ClusterCopy, Effect } from '../copy.js'
import { asOmission, policyKinds } from '../omissions.js'
import { Gaps } from '../read/gaps.js'
import { coversPods, enforcingBindings, type Policy, unmetNeedOf } from './policies.js'
import { removedValuesFor } from './removed-values.js'

/** Returns the copy without the policies that would decide differently than in the source, and with a Gap for those. */
export function withEvaluablePolicies(copy: ClusterCopy): ClusterCopy {
  const all = [...copy.objects, ...copy.manifests].filter(({ kind = '' }) => policyKinds.has(kind))
  const gaps = new Gaps()
  const leftOut = new Set<UnknownObject>()
  for (const policy of all) {
    const need = needInCluster(policy as Policy, copy)
    if (!need) continue
    leftOut.add(policy)
    const problem = `The copy does not enforce these admission policies, because it lacks ${need}`
    const remedy = 'Use a source without them.'
    gaps.add(policy.kind ?? '', problem, policy.metadata.name ?? '', remedy, effectOf(policy as Policy, all))
  }
  // A binding without its policy has no effect.
  const isKept = (object: UnknownObject): boolean => !leftOut.has(object)
  return { ...copy, objects: copy.objects.filter(isKept), manifests: copy.manifests.filter(isKept), gaps: [...copy.gaps, ...gaps.list()] }
}

/**
 * The copy's own controllers write pods and workloads again, from redacted templates. Other requests come from the user, so they have
 * their real client, and placeholders only from the copied objects that they change.
 */
function needInCluster(policy: Policy, copy: ClusterCopy): string | undefined {
  const coversWorkloads = (rule: NamedRuleWithOperations): boolean =>
    coversPods(rule) || (rule.apiGroups ?? []).some((group) => group === 'apps' || group === 'batch')
  return policy.spec?.paramKind || rulesOf(policy).some(coversWorkloads) ? unmetNeedOf(policy) : removedValuesFor(policy, copy)
}

function effectOf(policy: Policy, all: readonly UnknownObject[]): Effect {
  const isEnforced = enforcingBindings(all, policy.kind ?? '').some(({ spec }) => spec?.policyName === policy.metadata.name)
  return isEnforced ? asOmission(policy) : { changesNoResult: 'no binding lets the policy deny or change a request' }
}

function rulesOf({ spec }: Policy): readonly NamedRuleWithOperations[] {
  return spec?.matchConstraints?.resourceRules ?? []
}
