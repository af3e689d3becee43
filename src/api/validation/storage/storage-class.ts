/** Validates StorageClasses and VolumeAttributesClasses (storage.k8s.io/v1), which are mostly immutable. */
import type { StorageClass, VolumeAttributesClass } from '../../types/storage-v1.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeQualified, utf8Length } from '../names.js'
import { validateTopologyTerms } from '../selectors.js'
import { labelAdvice } from '../warnings.js'

const reclaimPolicies = new Set(['Delete', 'Retain'])
const bindingModes = new Set(['Immediate', 'WaitForFirstConsumer'])
const parametersMax = 512
const parametersBytesMax = 256 * 1024

function validateClass(errors: FieldErrors, one: StorageClass): void {
  const { provisioner = '', parameters, reclaimPolicy, volumeBindingMode, allowedTopologies } = one
  validateProvisioner(errors, 'provisioner', provisioner)
  validateParameters(errors, parameters, false)
  if (reclaimPolicy) errors.optionalWord('reclaimPolicy', reclaimPolicy, reclaimPolicies)
  if (volumeBindingMode === undefined) errors.required('volumeBindingMode')
  else errors.optionalWord('volumeBindingMode', volumeBindingMode, bindingModes)
  validateTopologyTerms(errors, 'allowedTopologies', allowedTopologies)
}

function validateProvisioner(errors: FieldErrors, path: string, name = ''): void {
  if (name === '') errors.required(path)
  else mustBeQualified(errors, path, name.toLowerCase())
}

function validateParameters(errors: FieldErrors, parameters: Readonly<Record<string, string>> | undefined, mustBeThere: boolean): void {
  const entries = Object.entries(parameters ?? {})
  if (entries.length > parametersMax) return errors.tooLong('parameters', parametersMax)
  let bytes = 0
  for (const [key, value] of entries) {
    if (key === '') errors.invalid('parameters', key, 'field can not be empty.')
    bytes += utf8Length(key) + utf8Length(value)
  }
  if (bytes > parametersBytesMax) errors.tooLong('parameters', parametersBytesMax)
  if (mustBeThere && entries.length === 0) errors.required('parameters', 'must contain at least one key/value pair')
}

export const storageClassRules: KindRules<StorageClass> = {
  create: validateClass,
  update(errors, one, old) {
    validateClass(errors, one)
    if (!sameJson(one.parameters ?? {}, old.parameters ?? {})) errors.invalid('parameters', one.parameters ?? null, immutable)
    for (const name of ['provisioner', 'reclaimPolicy', 'volumeBindingMode'] as const)
      if (one[name] !== old[name]) errors.invalid(name, one[name] ?? null, immutable)
  },
  warnings(one) {
    return (one.allowedTopologies ?? []).flatMap(({ matchLabelExpressions = [] }, i) =>
      matchLabelExpressions.flatMap(({ key }, j) => labelAdvice(`allowedTopologies[${i}].matchLabelExpressions[${j}].key`, key)),
    )
  },
}

function validateAttributes(errors: FieldErrors, { driverName, parameters }: VolumeAttributesClass): void {
  validateProvisioner(errors, 'driverName', driverName)
  validateParameters(errors, parameters, true)
}

export const volumeAttributesClassRules: KindRules<VolumeAttributesClass> = {
  create: validateAttributes,
  update(errors, one, old) {
    if (one.driverName !== old.driverName) errors.forbidden('driverName', 'updates to driverName are forbidden.')
    if (!sameJson(one.parameters ?? {}, old.parameters ?? {})) errors.forbidden('parameters', 'updates to parameters are forbidden.')
    validateAttributes(errors, one)
  },
}
