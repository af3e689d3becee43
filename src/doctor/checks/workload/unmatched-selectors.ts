import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { LabelSelector } from '../../../api/types/meta-v1.js'
import { resources } from '../../../client/resources.js'
import { isSettled } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { jsonPatch } from '../../objects/kubectl.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import { unlessUnknown } from '../../findings/partly-checked.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { inNamespace } from '../../objects/lookups.js'
import { nearestWorkload } from '../network/nearest-workload.js'
import { allowedTrafficSubject, conclusivePolicies } from '../network/policies.js'
import { labelsText } from '../network/services.js'
import { templatesOf } from '../network/templates.js'

/** Finds policies and budgets that apply to no pod. Unused ones are common, so a workload must nearly match. */
export const unmatchedSelectors: Check = {
  id: 'unmatched-selectors',
  area: 'application',
  title: 'NetworkPolicies and PodDisruptionBudgets whose selector narrowly misses its pods',
  explanation: {
    reads: 'NetworkPolicies, PodDisruptionBudgets, pods and workloads.',
    manually: 'Compare each selector with the labels of the pods in its namespace.',
    commands: ['kubectl describe networkpolicies,poddisruptionbudgets -n NAMESPACE', 'kubectl get pods -n NAMESPACE --show-labels'],
  },
  async run(cluster) {
    const policies = cluster.known.networkPolicies
    const budgets = await unlessFailed(cluster.list(resources.podDisruptionBudgets))
    const all = [
      ...(policies ?? []).map((object) => ({ kind: 'NetworkPolicy', object, field: 'podSelector', selector: object.spec?.podSelector })),
      ...(budgets ?? []).map((object) => ({ kind: 'PodDisruptionBudget', object, field: 'selector', selector: object.spec?.selector })),
    ].filter(({ object, selector }) => selector?.matchLabels && !selector.matchExpressions && isSettled(cluster, object))
    const lists = { deployments: cluster.known.deployments, networkPolicies: policies, podDisruptionBudgets: budgets }
    if (all.length === 0) return unlessUnknown([], lists)
    const templates = templatesOf(cluster)
    const conclusive = policies && (await conclusivePolicies(cluster))
    const candidates = [...cluster.pods, ...templates.map(({ pod }) => pod)]
    const findings = all.flatMap(({ kind, object, field, selector }): Finding | [] => {
      const matching = (labels: LabelSelector | undefined): readonly Pod[] => {
        const { matches } = labelSelectorOf(labels)
        return inNamespace(candidates, object.metadata.namespace).filter(({ metadata }) => matches(metadata.labels))
      }
      if (matching(selector).length > 0) return []
      const near = nearestWorkload({ metadata: object.metadata, spec: { selector: selector?.matchLabels ?? {} } }, templates, cluster.pods)
      if (!near?.template.selector) return []
      const { workload, pod, selector: meant } = near.template
      const subject = subjectOf(kind, object)
      // Another policy isolates the pods, so the traffic that this one should allow is dropped.
      const isBlocking = kind === 'NetworkPolicy' && Boolean(conclusive?.isolating(pod, 'ingress').length)
      return {
        cause: `${subjectText(subject)} selects no pods: its ${field} requires ${labelsText(near.asked)}, but the pods of ${subjectText(workload)} have ${labelsText(near.instead) || 'no such label'}`,
        about: [subject, ...(isBlocking ? matching(meant).map(allowedTrafficSubject) : [])],
        evidence: [`labels of the pods: ${labelsText(pod.metadata.labels ?? {})}`],
        remedy: `Correct the ${field}.`,
        commands: [jsonPatch(subject, { op: 'replace', path: `/spec/${field}`, value: meant })],
        confidence: 'likely',
        symptom: 'setting',
        isGuess: true,
        ...(isBlocking ? {} : { isRisk: true }),
      }
    })
    return unlessUnknown(findings, lists)
  },
}
