/** States the parts of the source's admission that a rehearsal does not run or has to infer. */
import { enforcedViolations } from '../../apiserver/admission/pod-security/pod-security.js'
import { someOf } from '../phrases.js'
import type { Start } from '../play/simulation.js'
import { podPolicies } from '../../copy/policies/policies.js'

export function admissionAssumptions(start: Start): string[] {
  const policies = podPolicies(start.inventory.objects)
  const hasValidators = start.inventory.objects.some(({ kind }) => kind === 'ValidatingWebhookConfiguration')
  const exempt = [...start.replacements.exemptScopes].toSorted()
  const completed = completedWorkloads(start)
  return [
    policies.length > 0 && 'Admission policies are applied only to new pods and to evictions.',
    hasValidators && 'Validating webhooks are not called, and are assumed to accept the manifests and the new pods.',
    exempt.length > 0 && `Pod Security has admitted violating pods in ${someOf(exempt)}, so new pods there count as exempt.`,
    completed.length > 0 &&
      `The pods of ${someOf(completed)} meet Pod Security, but their templates do not. Admission is assumed to complete new ones.`,
  ].filter((sentence) => typeof sentence === 'string')
}

/** Returns the IDs of the workloads that depend on a change whose origin the copy may lack. */
function completedWorkloads({ inventory, replacements }: Start): string[] {
  const completed = replacements.models.all().filter(({ template: { metadata = {}, spec }, admitted, hasHiddenMutator }) => {
    const labels = inventory.namespaces.get(admitted.metadata.namespace ?? '')?.metadata.labels ?? {}
    return (
      hasHiddenMutator && enforcedViolations(labels, { metadata, spec }).length > 0 && enforcedViolations(labels, admitted).length === 0
    )
  })
  return [...new Set(completed.map(({ admitted }) => inventory.workloadIdOf(admitted)))]
}
