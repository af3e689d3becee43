/** Nodes (core/v1). */
import { repeatedIndexes } from '../../lists.js'
import { sameJson } from '../../same-json.js'
import type { Node, NodeSpec } from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeCidr, mustBeQualified, mustDifferInFamily } from '../names.js'
import { validateAmount } from '../resources.js'
import { rangeWarnings } from '../warnings.js'
import { validateTaints } from './scheduling-rules.js'
import { validateAvoidPodsAnnotation, validateTaintsAnnotation } from './scheduling-annotations.js'

function validateAmounts(errors: FieldErrors, { status = {} }: Node): void {
  for (const kind of ['capacity', 'allocatable'] as const)
    for (const [name, value] of Object.entries(status[kind] ?? {}))
      validateAmount(errors, name === '' ? `status.${kind}[]` : `status.${kind}.${name}`, name, value)
}

const declaredFeature = /^[A-Z][A-Za-z0-9]*(?:\/[A-Za-z][A-Za-z0-9]*)*$/

/** A node's declared features must be sorted and unique (KEP-5328). */
function validateDeclaredFeatures(errors: FieldErrors, features: readonly string[] | undefined): void {
  for (const [i, feature] of (features ?? []).entries()) {
    const path = `status.declaredFeatures[${i}]`
    const before = features?.[i - 1]
    const invalid = `invalid feature name ${JSON.stringify(feature)}: must`
    if (feature.length > 253) errors.invalid(path, feature, `${invalid} be no more than 253 characters`)
    else if (!declaredFeature.test(feature))
      errors.invalid(
        path,
        feature,
        `${invalid} start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes`,
      )
    if (feature === before) errors.duplicate(path, feature)
    else if (before !== undefined && before > feature) errors.invalid(path, feature, 'list must be sorted alphabetically')
  }
}

function validateRanges(errors: FieldErrors, ranges: readonly string[] | undefined): void {
  if (!ranges || ranges.length === 0) return
  const path = 'spec.podCIDRs'
  for (const [i, range] of ranges.entries()) mustBeCidr(errors, `${path}[${i}]`, range)
  mustDifferInFamily(errors, path, 'CIDR', ranges, ranges)
}

const preemptionOwnersMax = 20

/** Each entry names a controller that has disabled preemption for resizes on the node. */
function validatePreemptionPolicy(errors: FieldErrors, { podPreemptionPolicy }: NodeSpec = {}): void {
  const owners = podPreemptionPolicy?.disableResizePreemption
  if (!owners) return
  const path = 'spec.podPreemptionPolicy.disableResizePreemption'
  if (owners.length > preemptionOwnersMax) return errors.tooMany(path, owners.length, preemptionOwnersMax)
  for (const [i, owner] of owners.entries()) mustBeQualified(errors, `${path}[${i}]`, owner)
  for (const i of repeatedIndexes(owners)) errors.duplicate(`${path}[${i}]`, owners[i])
}

export const nodeRules: KindRules<Node> = {
  create(errors, node) {
    // Upstream reports taints under metadata.
    validateTaints(errors, 'metadata.taints', node.spec?.taints)
    validateTaintsAnnotation(errors, node.metadata.annotations)
    validateAvoidPodsAnnotation(errors, node.metadata.annotations)
    validateAmounts(errors, node)
    validateDeclaredFeatures(errors, node.status?.declaredFeatures)
    validateRanges(errors, node.spec?.podCIDRs)
    validatePreemptionPolicy(errors, node.spec)
    const swap = node.status?.nodeInfo?.swap?.capacity
    if (swap !== undefined && swap <= 0) errors.invalid('metadata.nodeSwapStatus.capacity', swap, 'must be greater than zero')
  },
  update(errors, node, old) {
    const [spec = {}, before = {}] = [node.spec, old.spec]
    // On update, upstream also runs its create validation, so some errors appear twice.
    validateTaints(errors, 'metadata.taints', spec.taints)
    validateTaintsAnnotation(errors, node.metadata.annotations, old.metadata.annotations)
    validateAvoidPodsAnnotation(errors, node.metadata.annotations, old.metadata.annotations)
    validateAmounts(errors, node)
    const [now = [], had = []] = [spec.podCIDRs, before.podCIDRs]
    validateRanges(errors, now)
    validatePreemptionPolicy(errors, spec)
    if (had.length > 0 && now.length === 0) errors.invalid('spec.podCIDRs', null, 'field cannot be cleared once set')
    else if (had.length > 0 && (now.length !== had.length || had.some((range, i) => range !== now[i])))
      errors.forbidden('spec.podCIDRs', 'node updates may not change podCIDR except from "" to valid')
    if (before.providerID && spec.providerID !== before.providerID)
      errors.invalid('spec.providerID', null, `field cannot be ${spec.providerID ? 'modified' : 'cleared'} once set`)
    validateTaints(errors, 'metadata.taints', spec.taints)
    if (spec.externalID !== before.externalID) errors.forbidden('spec.externalID', 'may not be updated')
  },
  status(errors, node, old) {
    validateAmounts(errors, node)
    // Features that an earlier release stored must not block the status updates of controllers.
    const features = node.status?.declaredFeatures
    if (!sameJson(features, old.status?.declaredFeatures)) validateDeclaredFeatures(errors, features)
    const addresses = node.status?.addresses ?? []
    const seen = new Set<string>()
    for (const [i, { type, address }] of addresses.entries()) {
      if (seen.has(`${type} ${address}`)) errors.duplicate(`status.addresses[${i}]`, { type, address })
      seen.add(`${type} ${address}`)
    }
  },
  warnings: ({ spec }) => [
    ...(spec?.configSource ? ['spec.configSource: the feature is removed'] : []),
    ...(spec?.externalID ? ['spec.externalID: this field is deprecated, and is unused by Kubernetes'] : []),
    ...(spec?.podCIDRs ?? []).flatMap((range, i) => rangeWarnings(`spec.podCIDRs[${i}]`, range)),
  ],
}
