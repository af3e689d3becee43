/** Writes the type checking results of each ValidatingAdmissionPolicy to its status, once per generation. */
import { keyOf } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import type { ValidatingAdmissionPolicy } from '../../api/types/admissionregistration-v1.js'
import { resources } from '../../client/resources.js'
import { applyStatus } from '../common/apply-status.js'
import type { Controller } from '../controller.js'
import { knownKinds } from './known-kinds.js'
import { typeWarnings } from './type-checking.js'

export function validatingAdmissionPolicyStatusController(): Controller {
  return {
    name: 'validatingadmissionpolicy-status-controller',
    watches: [{ resource: resources.validatingAdmissionPolicies, toKeys: (object) => [keyOf(object)] }],
    async reconcile(key, view) {
      const policy = view.lister<ValidatingAdmissionPolicy>(resources.validatingAdmissionPolicies).get(key)
      if (!policy) return
      const { generation = 0 } = policy.metadata
      if (generation <= (policy.status?.observedGeneration ?? 0)) return
      const expressionWarnings = typeWarnings(policy, await knownKinds(policy, view.client))
      const typeChecking = expressionWarnings.length > 0 ? { expressionWarnings } : {}
      const applied = {
        apiVersion: 'admissionregistration.k8s.io/v1',
        kind: 'ValidatingAdmissionPolicy',
        metadata: { name: key },
        status: { observedGeneration: generation, typeChecking },
      }
      await ignoreNotFound(applyStatus(view.client, resources.validatingAdmissionPolicies, applied, 'validatingadmissionpolicy-status'))
    },
  }
}
