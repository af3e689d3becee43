/** Writes the type checking results of each ValidatingAdmissionPolicy to its status, once per generation. */
import { builtinType } from '../../api/cel/kubernetes/builtin-type.js'
import { schemaType } from '../../api/cel/kubernetes/schema-type.js'
import { keyOf } from '../../api/object.js'
import { builtinResource } from '../../api/registry.js'
import { ignoreNotFound, StatusError } from '../../api/status.js'
import type { ValidatingAdmissionPolicy } from '../../api/types/admissionregistration-v1.js'
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'
import { resources } from '../../client/resources.js'
import { applyStatus } from '../common/apply-status.js'
import type { Controller, View } from '../controller.js'
import { type KnownKinds, typeWarnings } from './type-checking.js'

export function validatingAdmissionPolicyStatusController(): Controller {
  return {
    name: 'validatingadmissionpolicy-status-controller',
    watches: [{ resource: resources.validatingAdmissionPolicies, toKeys: (object) => [keyOf(object)] }],
    async reconcile(key, view) {
      const policy = view.lister<ValidatingAdmissionPolicy>(resources.validatingAdmissionPolicies).get(key)
      if (!policy) return
      const { generation = 0 } = policy.metadata
      if (generation <= (policy.status?.observedGeneration ?? 0)) return
      const expressionWarnings = typeWarnings(policy, knownKinds(await crdsOf(policy, view)))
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

/** Fetches the CRDs that a policy matches. There are few, so they are read on demand instead of cached. */
async function crdsOf({ spec }: ValidatingAdmissionPolicy, view: View): Promise<readonly CustomResourceDefinition[]> {
  const names = new Set<string>()
  for (const { apiGroups = [], apiVersions = [], resources: named = [] } of spec?.matchConstraints?.resourceRules ?? [])
    for (const group of apiGroups)
      for (const resource of named)
        if (group.includes('.') && !apiVersions.some((version) => builtinResource({ group, version, resource })))
          names.add(`${resource}.${group}`)
  const isName = (name: string) => !/[*/]/.test(name)
  const found = await Promise.all(
    [...names].filter(isName).map((name) =>
      view.client
        .resource<CustomResourceDefinition>(resources.customResourceDefinitions)
        .get('', name)
        // Skip a CRD that cannot be read.
        .catch((error: unknown) => {
          if (error instanceof StatusError) return undefined
          throw error
        }),
    ),
  )
  return found.filter((crd) => crd !== undefined)
}

function knownKinds(crds: readonly CustomResourceDefinition[]): KnownKinds {
  return {
    kindOf({ group, version, resource }) {
      const builtin = builtinResource({ group, version, resource })
      if (builtin) return { group, version, kind: builtin.kind }
      const custom = crds.find(({ spec }) => spec.group === group && spec.names.plural === resource)
      const isServed = custom?.spec.versions.some(({ name, served }) => served && name === version)
      return custom && isServed ? { group, version, kind: custom.spec.names.kind } : undefined
    },
    typeOf(kind) {
      const builtin = builtinType(kind)
      if (builtin) return builtin
      const custom = crds.find(({ spec }) => spec.group === kind.group && spec.names.kind === kind.kind)
      const schema = custom?.spec.versions.find(({ name }) => name === kind.version)?.schema?.openAPIV3Schema
      return schema && schemaType(schema, kind.kind, true)
    },
  }
}
