/** Nodes (core/v1). */
import type { Node } from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeCidr, mustDifferInFamily } from '../names.js'
import { amountFaults } from '../resources.js'
import { rangeWarnings } from '../warnings.js'
import { taintsFaults } from './scheduling-rules.js'

function amountsFaults(faults: FieldErrors, { status = {} }: Node): void {
  for (const kind of ['capacity', 'allocatable'] as const)
    for (const name in status[kind]) amountFaults(faults, `status.${kind}.${name}`, name, status[kind]?.[name] ?? '')
}

const declaredFeature = /^[A-Z][A-Za-z0-9]*(?:\/[A-Za-z0-9]+)*$/

/** A node's declared features must be sorted and unique (KEP-5328). */
function declaredFeaturesFaults(faults: FieldErrors, features: readonly string[] | undefined): void {
  for (const [i, feature] of (features ?? []).entries()) {
    const path = `status.declaredFeatures[${i}]`
    const before = features?.[i - 1]
    const invalid = `invalid feature name ${JSON.stringify(feature)}: must`
    if (feature.length > 253) faults.invalid(path, feature, `${invalid} be no more than 253 characters`)
    else if (!declaredFeature.test(feature))
      faults.invalid(
        path,
        feature,
        `${invalid} start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes`,
      )
    if (feature === before) faults.duplicate(path, feature)
    else if (before !== undefined && before > feature) faults.invalid(path, feature, 'list must be sorted alphabetically')
  }
}

function rangesFaults(faults: FieldErrors, ranges: readonly string[] | undefined): void {
  if (!ranges || ranges.length === 0) return
  const path = 'spec.podCIDRs'
  for (const [i, range] of ranges.entries()) mustBeCidr(faults, `${path}[${i}]`, range)
  mustDifferInFamily(faults, path, 'CIDR', ranges, ranges)
}

export const nodeRules: KindRules<Node> = {
  create(faults, node) {
    // Upstream reports taints under metadata.
    taintsFaults(faults, 'metadata.taints', node.spec?.taints)
    amountsFaults(faults, node)
    declaredFeaturesFaults(faults, node.status?.declaredFeatures)
    rangesFaults(faults, node.spec?.podCIDRs)
  },
  update(faults, node, old) {
    const [spec = {}, before = {}] = [node.spec, old.spec]
    // On update, upstream also runs its create validation, so some errors appear twice.
    taintsFaults(faults, 'metadata.taints', spec.taints)
    amountsFaults(faults, node)
    const [now = [], had = []] = [spec.podCIDRs, before.podCIDRs]
    rangesFaults(faults, now)
    if (had.length > 0 && (now.length !== had.length || had.some((range, i) => range !== now[i])))
      faults.forbidden('spec.podCIDRs', 'node updates may not change podCIDR except from "" to valid')
    if (before.providerID && spec.providerID !== before.providerID)
      faults.forbidden('spec.providerID', 'node updates may not change providerID except from "" to valid')
    taintsFaults(faults, 'metadata.taints', spec.taints)
    if (spec.externalID !== before.externalID) faults.forbidden('spec.externalID', 'may not be updated')
  },
  status(faults, node) {
    amountsFaults(faults, node)
    declaredFeaturesFaults(faults, node.status?.declaredFeatures)
    const addresses = node.status?.addresses ?? []
    const seen = new Set<string>()
    for (const [i, { type, address }] of addresses.entries()) {
      if (seen.has(`${type} ${address}`)) faults.duplicate(`status.addresses[${i}]`, { type, address })
      seen.add(`${type} ${address}`)
    }
  },
  warnings: ({ spec }) => [
    ...(spec?.configSource ? ['spec.configSource: the feature is removed'] : []),
    ...(spec?.externalID ? ['spec.externalID: this field is deprecated, and is unused by Kubernetes'] : []),
    ...(spec?.podCIDRs ?? []).flatMap((range, i) => rangeWarnings(`spec.podCIDRs[${i}]`, range)),
  ],
}
