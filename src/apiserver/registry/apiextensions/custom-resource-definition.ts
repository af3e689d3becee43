import type { CustomResourceDefinition } from '../../../api/types/apiextensions-v1.js'
import { timestamp } from '../../../base/clock.js'
import type { Strategy } from '../strategy.js'
import { schemaWarnings } from './schema-validation.js'
import { validateCustomResourceDefinition, validateCustomResourceDefinitionStatus } from './definition-validation.js'

/** Blocks a CRD's deletion until its custom resources are deleted. */
export const cleanupFinalizer = 'customresourcecleanup.apiextensions.k8s.io'

type Definition = CustomResourceDefinition

export const customResourceDefinitionStrategy: Strategy<Definition> = {
  resource: { group: 'apiextensions.k8s.io', resource: 'customresourcedefinitions' },
  allowUnconditionalUpdate: false,
  storagePrefix: 'apiextensions.k8s.io/customresourcedefinitions',
  prepareForCreate(definition) {
    definition.status = { conditions: null, acceptedNames: { plural: '', kind: '' }, storedVersions: [] } as unknown as NonNullable<
      Definition['status']
    >
    rememberStoredVersion(definition)
  },
  prepareForUpdate(definition) {
    rememberStoredVersion(definition)
  },
  prepareForStatusUpdate(definition) {
    // An administrator can remove stored versions, but the list must not be empty.
    if (!definition.status?.storedVersions?.length) rememberStoredVersion(definition)
  },
  validate: validateCustomResourceDefinition,
  validateStatus: validateCustomResourceDefinitionStatus,
  warnings(definition, old) {
    const known = new Set(old && warningsOf(old))
    return warningsOf(definition).filter((warning) => !known.has(warning))
  },
  countsDeletion: false,
  ignoresFirstPolicy: true,
  prepareForDeletion(definition, { clock }) {
    const { metadata } = definition
    delete metadata.deletionGracePeriodSeconds
    if (!metadata.finalizers?.includes(cleanupFinalizer)) metadata.finalizers = [...(metadata.finalizers ?? []), cleanupFinalizer]
    const status = (definition.status ??= {})
    status.conditions = [
      ...(status.conditions ?? []).filter(({ type }) => type !== 'Terminating'),
      {
        type: 'Terminating',
        status: 'True',
        lastTransitionTime: timestamp(clock.now()),
        reason: 'InstanceDeletionPending',
        message: 'CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon',
      },
    ]
  },
}

function warningsOf({ spec }: Definition): string[] {
  return schemaWarnings((spec.versions ?? []).map(({ schema }) => schema?.openAPIV3Schema ?? {}))
}

/** Adds the storage version to status.storedVersions. Only an administrator removes entries, through the status subresource. */
function rememberStoredVersion({ spec, status }: Definition): void {
  const stored = spec.versions?.find(({ storage }) => storage)?.name
  if (stored === undefined || !status) return
  if (!status.storedVersions?.includes(stored)) status.storedVersions = [...(status.storedVersions ?? []), stored]
}
