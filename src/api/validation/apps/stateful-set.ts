/** Validates StatefulSets (apps/v1). */
import type { StatefulSet, StatefulSetSpec, StatefulSetUpdateStrategy } from '../../types/apps-v1.js'
import { notDecremented, notMoreThan, validateSelectedTemplate, statusNumbers, templateChangeWarnings } from '../core/workload-template.js'
import { validateClaimSpec, claimWarnings } from '../core/persistent-volume-claim-spec.js'
import { ratchetOf } from '../core/pod-template.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel } from '../names.js'
import { atMost100Percent, validateIntOrPercent, intOrPercentValue } from '../numbers.js'

const retentions = new Set(['Delete', 'Retain'])
const immutableFields = ['selector', 'volumeClaimTemplates', 'serviceName', 'podManagementPolicy'] as const

function validateStatefulSet(errors: FieldErrors, { spec }: StatefulSet, old?: StatefulSet): void {
  const { podManagementPolicy, updateStrategy, persistentVolumeClaimRetentionPolicy: retention } = spec ?? {}
  if (!podManagementPolicy) errors.required('spec.podManagementPolicy')
  else if (podManagementPolicy !== 'OrderedReady' && podManagementPolicy !== 'Parallel')
    errors.invalid('spec.podManagementPolicy', podManagementPolicy, "must be 'OrderedReady' or 'Parallel'")
  validateUpdateStrategy(errors, 'spec.updateStrategy', updateStrategy ?? {})
  for (const when of ['whenDeleted', 'whenScaled'] as const)
    if (retention && !retentions.has(retention[when] ?? ''))
      errors.notSupported(`spec.persistentVolumeClaimRetentionPolicy.${when}`, retention[when] ?? '', retentions)
  // Immutable fields are validated only on create.
  if (!old)
    for (const [i, claim] of (spec?.volumeClaimTemplates ?? []).entries())
      validateClaimSpec(errors, `spec.volumeClaimTemplates[${i}].spec`, claim.spec ?? {})
  errors.nonNegative('spec.replicas', spec?.replicas)
  errors.nonNegative('spec.minReadySeconds', spec?.minReadySeconds)
  errors.nonNegative('spec.ordinals.start', spec?.ordinals?.start)
  if (!old && spec?.serviceName) mustBeLabel(errors, 'spec.serviceName', spec.serviceName)
  validateSelectedTemplate(errors, 'spec', asItsPods(spec), { owner: 'StatefulSet', ...ratchetOf(old?.spec?.template?.spec) })
}

/** Returns the spec as its pods will have it, with a volume for each PVC template and without the template's hostname and subdomain. */
function asItsPods(spec: StatefulSetSpec | undefined): Partial<StatefulSetSpec> {
  if (!spec?.template?.spec) return spec ?? {}
  const { subdomain: _, hostname: __, ...pod } = spec.template.spec
  const claims = new Set((spec.volumeClaimTemplates ?? []).map(({ metadata: { name = '' } = {} }) => name))
  const volumes = [...claims].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }))
  const others = (pod.volumes ?? []).filter(({ name }) => !claims.has(name))
  const all = [...volumes, ...others]
  return { ...spec, template: { ...spec.template, spec: { ...pod, ...(all.length > 0 ? { volumes: all } : {}) } } }
}

function validateUpdateStrategy(errors: FieldErrors, path: string, { type, rollingUpdate }: StatefulSetUpdateStrategy): void {
  if (!type) errors.required(path)
  else if (type === 'OnDelete' || type === 'Recreate') {
    if (rollingUpdate) errors.invalid(`${path}.rollingUpdate`, rollingUpdate, "only allowed for updateStrategy 'RollingUpdate'")
  } else if (type !== 'RollingUpdate') errors.invalid(path, type, "must be 'RollingUpdate', 'OnDelete', or 'Recreate'")
  else if (rollingUpdate) {
    const { partition, maxUnavailable } = rollingUpdate
    errors.nonNegative(`${path}.rollingUpdate.partition`, partition)
    if (maxUnavailable === undefined) return
    const at = `${path}.rollingUpdate.maxUnavailable`
    validateIntOrPercent(errors, at, maxUnavailable)
    if (intOrPercentValue(maxUnavailable) === 0) errors.invalid(at, maxUnavailable, 'cannot be 0')
    atMost100Percent(errors, at, maxUnavailable)
  }
}

export const statefulSetRules: KindRules<StatefulSet> = {
  create: (errors, set) => validateStatefulSet(errors, set),
  update(errors, set, old) {
    validateStatefulSet(errors, set, old)
    for (const name of immutableFields) {
      if (!sameJson(set.spec?.[name], old.spec?.[name])) errors.invalid(`spec.${name}`, set.spec?.[name] ?? '', immutable)
    }
  },
  status(errors, { status }, old) {
    const given = status ?? { replicas: 0 }
    statusNumbers(
      errors,
      given,
      'replicas',
      'readyReplicas',
      'currentReplicas',
      'updatedReplicas',
      'availableReplicas',
      'observedGeneration',
    )
    statusNumbers(errors, given, 'collisionCount')
    notMoreThan(errors, given, 'replicas', 'readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas')
    notMoreThan(errors, given, 'readyReplicas', 'availableReplicas')
    notDecremented(errors, 'status.collisionCount', given.collisionCount, old.status?.collisionCount)
  },
  warnings(set, old) {
    const { revisionHistoryLimit = 0, volumeClaimTemplates = [] } = set.spec ?? {}
    return [
      ...templateChangeWarnings(set, old),
      // Upstream spells this path differently on update.
      ...volumeClaimTemplates.flatMap(({ spec }, i) => claimWarnings(`spec.volumeClaimTemplates[${i}]${old ? '.Spec' : ''}`, spec)),
      ...(revisionHistoryLimit < 0
        ? ['spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended']
        : []),
    ]
  },
}
