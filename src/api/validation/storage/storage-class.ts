/** Validates StorageClasses and VolumeAttributesClasses (storage.k8s.io/v1), which are mostly immutable. */
import type { StorageClass, VolumeAttributesClass } from '../../types/storage-v1.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeQualified, utf8Length } from '../names.js'
import { topologyTermsFaults } from '../selectors.js'
import { labelAdvice } from '../warnings.js'

const reclaimPolicies = new Set(['Delete', 'Retain'])
const bindingModes = new Set(['Immediate', 'WaitForFirstConsumer'])
const parametersMax = 512
const parametersBytesMax = 256 * 1024

function classFaults(faults: FieldErrors, one: StorageClass): void {
  const { provisioner = '', parameters, reclaimPolicy, volumeBindingMode, allowedTopologies } = one
  provisionerFaults(faults, 'provisioner', provisioner)
  parametersFaults(faults, parameters, false)
  if (reclaimPolicy) faults.optionalWord('reclaimPolicy', reclaimPolicy, reclaimPolicies)
  if (volumeBindingMode === undefined) faults.required('volumeBindingMode')
  else faults.optionalWord('volumeBindingMode', volumeBindingMode, bindingModes)
  topologyTermsFaults(faults, 'allowedTopologies', allowedTopologies)
}

function provisionerFaults(faults: FieldErrors, path: string, name = ''): void {
  if (name === '') faults.required(path)
  else mustBeQualified(faults, path, name.toLowerCase())
}

function parametersFaults(faults: FieldErrors, parameters: Readonly<Record<string, string>> | undefined, mustBeThere: boolean): void {
  const entries = Object.entries(parameters ?? {})
  if (entries.length > parametersMax) return faults.tooLong('parameters', parametersMax)
  let bytes = 0
  for (const [key, value] of entries) {
    if (key === '') faults.invalid('parameters', key, 'field can not be empty.')
    bytes += utf8Length(key) + utf8Length(value)
  }
  if (bytes > parametersBytesMax) faults.tooLong('parameters', parametersBytesMax)
  if (mustBeThere && entries.length === 0) faults.required('parameters', 'must contain at least one key/value pair')
}

export const storageClassRules: KindRules<StorageClass> = {
  create: classFaults,
  update(faults, one, old) {
    classFaults(faults, one)
    if (!sameJson(one.parameters ?? {}, old.parameters ?? {})) faults.invalid('parameters', one.parameters ?? null, immutable)
    for (const name of ['provisioner', 'reclaimPolicy', 'volumeBindingMode'] as const)
      if (one[name] !== old[name]) faults.invalid(name, one[name] ?? null, immutable)
  },
  warnings(one) {
    return (one.allowedTopologies ?? []).flatMap(({ matchLabelExpressions = [] }, i) =>
      matchLabelExpressions.flatMap(({ key }, j) => labelAdvice(`allowedTopologies[${i}].matchLabelExpressions[${j}].key`, key)),
    )
  },
}

function attributesFaults(faults: FieldErrors, { driverName, parameters }: VolumeAttributesClass): void {
  provisionerFaults(faults, 'driverName', driverName)
  parametersFaults(faults, parameters, true)
}

export const volumeAttributesClassRules: KindRules<VolumeAttributesClass> = {
  create: attributesFaults,
  update(faults, one, old) {
    if (one.driverName !== old.driverName) faults.forbidden('driverName', 'updates to driverName are forbidden.')
    if (!sameJson(one.parameters ?? {}, old.parameters ?? {})) faults.forbidden('parameters', 'updates to parameters are forbidden.')
    attributesFaults(faults, one)
  },
}
