/** Validates StatefulSets (apps/v1). */
import type { StatefulSet, StatefulSetSpec, StatefulSetUpdateStrategy } from '../../types/apps-v1.js'
import { notDecremented, notMoreThan, selectedTemplateFaults, statusNumbers, templateChangeWarnings } from '../core/workload-template.js'
import { claimSpecFaults, claimWarnings } from '../core/persistent-volume-claim-spec.js'
import { ratchetOf } from '../core/pod-template.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel } from '../names.js'
import { atMost100Percent, intOrPercentFaults, intOrPercentValue } from '../numbers.js'

const retentions = new Set(['Delete', 'Retain'])
const immutableFields = ['selector', 'volumeClaimTemplates', 'serviceName', 'podManagementPolicy'] as const

function statefulSetFaults(faults: FieldErrors, { spec }: StatefulSet, old?: StatefulSet): void {
  const { podManagementPolicy, updateStrategy, persistentVolumeClaimRetentionPolicy: retention } = spec ?? {}
  if (!podManagementPolicy) faults.required('spec.podManagementPolicy')
  else if (podManagementPolicy !== 'OrderedReady' && podManagementPolicy !== 'Parallel')
    faults.invalid('spec.podManagementPolicy', podManagementPolicy, "must be 'OrderedReady' or 'Parallel'")
  updateStrategyFaults(faults, 'spec.updateStrategy', updateStrategy ?? {})
  for (const when of ['whenDeleted', 'whenScaled'] as const)
    if (retention && !retentions.has(retention[when] ?? ''))
      faults.notSupported(`spec.persistentVolumeClaimRetentionPolicy.${when}`, retention[when] ?? '', retentions)
  // Immutable fields are validated only on create.
  if (!old)
    for (const [i, claim] of (spec?.volumeClaimTemplates ?? []).entries())
      claimSpecFaults(faults, `spec.volumeClaimTemplates[${i}].spec`, claim.spec ?? {})
  faults.nonNegative('spec.replicas', spec?.replicas)
  faults.nonNegative('spec.minReadySeconds', spec?.minReadySeconds)
  faults.nonNegative('spec.ordinals.start', spec?.ordinals?.start)
  if (!old && spec?.serviceName) mustBeLabel(faults, 'spec.serviceName', spec.serviceName)
  selectedTemplateFaults(faults, 'spec', asItsPods(spec), { owner: 'StatefulSet', ...ratchetOf(old?.spec?.template?.spec) })
}

/** Returns the spec as its pods will have it, with a volume for each PVC template and without the template's hostname and subdomain. */
function asItsPods(spec: StatefulSetSpec | undefined): Partial<StatefulSetSpec> {
  if (!spec?.template?.spec) return spec ?? {}
  const { subdomain: _, hostname: __, ...pod } = spec.template.spec
  const claims = new Set((spec.volumeClaimTemplates ?? []).map(({ metadata: { name = '' } = {} }) => name))
  const volumes = [...claims].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }))
  const others = (pod.volumes ?? []).filter(({ name }) => !claims.has(name))
  const all = [...others, ...volumes]
  return { ...spec, template: { ...spec.template, spec: { ...pod, ...(all.length > 0 ? { volumes: all } : {}) } } }
}

function updateStrategyFaults(faults: FieldErrors, path: string, { type, rollingUpdate }: StatefulSetUpdateStrategy): void {
  if (!type) faults.required(path)
  else if (type === 'OnDelete') {
    if (rollingUpdate) faults.invalid(`${path}.rollingUpdate`, rollingUpdate, "only allowed for updateStrategy 'RollingUpdate'")
  } else if (type !== 'RollingUpdate') faults.invalid(path, type, "must be 'RollingUpdate' or 'OnDelete'")
  else if (rollingUpdate) {
    const { partition, maxUnavailable } = rollingUpdate
    faults.nonNegative(`${path}.rollingUpdate.partition`, partition)
    if (maxUnavailable === undefined) return
    const at = `${path}.rollingUpdate.maxUnavailable`
    intOrPercentFaults(faults, at, maxUnavailable)
    if (intOrPercentValue(maxUnavailable) === 0) faults.invalid(at, maxUnavailable, 'cannot be 0')
    atMost100Percent(faults, at, maxUnavailable)
  }
}

export const statefulSetRules: KindRules<StatefulSet> = {
  create: (faults, set) => statefulSetFaults(faults, set),
  update(faults, set, old) {
    statefulSetFaults(faults, set, old)
    for (const name of immutableFields) {
      if (!sameJson(set.spec?.[name], old.spec?.[name])) faults.invalid(`spec.${name}`, set.spec?.[name] ?? '', immutable)
    }
  },
  status(faults, { status }, old) {
    const given = status ?? { replicas: 0 }
    statusNumbers(
      faults,
      given,
      'replicas',
      'readyReplicas',
      'currentReplicas',
      'updatedReplicas',
      'availableReplicas',
      'observedGeneration',
    )
    statusNumbers(faults, given, 'collisionCount')
    notMoreThan(faults, given, 'replicas', 'readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas')
    notMoreThan(faults, given, 'readyReplicas', 'availableReplicas')
    notDecremented(faults, 'status.collisionCount', given.collisionCount, old.status?.collisionCount)
  },
  warnings(set, old) {
    const { revisionHistoryLimit = 0, volumeClaimTemplates = [] } = set.spec ?? {}
    return [
      ...templateChangeWarnings(set, old),
      ...volumeClaimTemplates.flatMap(({ spec }, i) => claimWarnings(`spec.volumeClaimTemplates[${i}]`, spec)),
      ...(revisionHistoryLimit < 0
        ? ['spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended']
        : []),
    ]
  },
}
