/** Validates PersistentVolumeClaims (core/v1). The spec is mostly immutable, but a bound PVC can be resized. */
import { wasEmptied } from '../../codec/emptied.js'
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from '../../types/core-v1.js'
import { amountOf } from '../../resource-usage/amount.js'
import { sameJson } from '../../same-json.js'
import { betaStorageClassAnnotation } from '../../well-known.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { isQualifiedName, mustBeQualified } from '../names.js'
import { isNativeResource, nonNegativeAmount } from '../resources.js'
import { hasInvalidValues } from '../selectors.js'
import { validateClaimSpec, claimWarnings } from './persistent-volume-claim-spec.js'

const resizeStates = new Set([
  'ControllerResizeInProgress',
  'ControllerResizeInfeasible',
  'NodeResizePending',
  'NodeResizeInProgress',
  'NodeResizeInfeasible',
])

function claimUpdate(errors: FieldErrors, claim: PersistentVolumeClaim, old: PersistentVolumeClaim): void {
  const [spec = {}, before = {}] = [claim.spec, old.spec]
  const anyApiGroup = [before.dataSource, before.dataSourceRef].some((source) => typeof source?.apiGroup === 'string')
  validateClaimSpec(errors, 'spec', spec, { anySelectorValue: hasInvalidValues(before.selector), anyApiGroup })
  const [annotation, had] = [
    claim.metadata.annotations?.[betaStorageClassAnnotation],
    old.metadata.annotations?.[betaStorageClassAnnotation],
  ]
  const upgraded =
    had !== undefined && before.storageClassName === undefined && spec.storageClassName === had && (annotation ?? had) === had
  if (!upgraded && (annotation ?? '') !== (had ?? ''))
    errors.invalid(`metadata.annotations.${betaStorageClassAnnotation}`, annotation ?? '', immutable)
  const bound = claim.status?.phase === 'Bound'
  if (!sameJson(masked(spec, before, { bound, had }), masked(before, before, { bound, had })))
    errors.forbidden('spec', 'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims\n')
  const size = amountOf(spec.resources?.requests?.['storage']).nanos
  const oldSize = amountOf(before.resources?.requests?.['storage']).nanos
  // After a failed expansion, the request may shrink, but it must stay above the current capacity (KEP-1790).
  if (size < oldSize && size <= amountOf(old.status?.capacity?.['storage']).nanos)
    errors.forbidden('spec.resources.requests.storage', 'field can not be less than status.capacity')
  if (spec.volumeMode !== before.volumeMode) errors.invalid('volumeMode', spec.volumeMode ?? null, immutable)
  // volumeAttributesClassName can be cleared only until a class has been applied (KEP-3751).
  const isApplied = old.status?.currentVolumeAttributesClassName !== undefined
  if (isApplied && !spec.volumeAttributesClassName && spec.volumeAttributesClassName !== before.volumeAttributesClassName)
    errors.forbidden(
      'spec.volumeAttributesClassName',
      `update to ${spec.volumeAttributesClassName === undefined ? 'nil' : 'empty string'} is forbidden when status.currentVolumeAttributesClassName is not nil`,
    )
}

/** Returns the spec without its mutable fields, such as a previously unset volume or class, and a bound PVC's size. */
function masked(
  spec: PersistentVolumeClaimSpec,
  old: PersistentVolumeClaimSpec,
  { bound, had }: { readonly bound: boolean; readonly had: string | undefined },
): unknown {
  const copy: Record<string, unknown> = { ...spec }
  if (!old.volumeName) delete copy['volumeName']
  if (old.storageClassName === undefined && (had === undefined || spec.storageClassName === had)) delete copy['storageClassName']
  const requests = byValue(spec.resources && wasEmptied(spec.resources, 'requests') ? {} : spec.resources?.requests)
  copy['resources'] = { limits: byValue(spec.resources?.limits), requests }
  if (bound) {
    delete requests?.['storage']
    delete copy['volumeAttributesClassName']
  }
  return copy
}

/** Returns the quantities in a form that compares equal for 1Gi and 1073741824. */
function byValue(amounts: Readonly<Record<string, string>> | undefined): Record<string, bigint> | undefined {
  return amounts && Object.fromEntries(Object.entries(amounts).map(([name, text]) => [name, amountOf(text).nanos]))
}

function validateStatus(errors: FieldErrors, { status = {} }: PersistentVolumeClaim): void {
  for (const name in status.capacity) nonNegativeAmount(errors, `status.capacity[${name}]`, status.capacity[name] ?? '')
  for (const [name, state] of Object.entries(status.allocatedResourceStatuses ?? {})) {
    validateKey(errors, 'status.allocatedResourceStatuses', name)
    if (!resizeStates.has(state)) errors.notSupported('status.allocatedResourceStatuses', state, resizeStates)
  }
  for (const [name, amount] of Object.entries(status.allocatedResources ?? {}))
    if (validateKey(errors, 'status.allocatedResources', name)) nonNegativeAmount(errors, `status.allocatedResources[${name}]`, amount)
}

function validateKey(errors: FieldErrors, path: string, name: string): boolean {
  if (!isQualifiedName(name)) mustBeQualified(errors, path, name)
  else if (isNativeResource(name) && name !== 'storage') errors.notSupported(path, name, ['storage'])
  else return true
  return false
}

export const persistentVolumeClaimRules: KindRules<PersistentVolumeClaim> = {
  create: (errors, { spec }) => validateClaimSpec(errors, 'spec', spec ?? {}),
  update: claimUpdate,
  status: validateStatus,
  warnings({ metadata, spec = {} }) {
    const warnings: string[] = []
    if (metadata.annotations?.[betaStorageClassAnnotation] !== undefined)
      warnings.push(`metadata.annotations[${betaStorageClassAnnotation}]: deprecated since v1.8; use "storageClassName" attribute instead`)
    warnings.push(...claimWarnings('spec', spec))
    return warnings
  },
}
