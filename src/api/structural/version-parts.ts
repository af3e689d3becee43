/** The parts of a CRD that Kubernetes keeps once for the whole CRD if they are equal in all versions. */
import { sameJson } from '../same-json.js'
import type { CustomResourceDefinitionVersion } from '../types/apiextensions-v1.js'

const partNames = ['schema', 'subresources', 'additionalPrinterColumns', 'selectableFields'] as const

export type VersionParts = Partial<Pick<CustomResourceDefinitionVersion, (typeof partNames)[number]>>

/** Returns the first version's parts that are equal in all other versions. */
export function sharedParts([first, ...others]: readonly VersionParts[]): VersionParts {
  const shared = partNames.filter((name) => first?.[name] && others.every((version) => sameJson(version[name], first[name])))
  return Object.fromEntries(shared.map((name) => [name, first?.[name]]))
}

/** Returns the parts of a version that are not among the shared ones. */
export function ownParts(version: VersionParts, shared: VersionParts): VersionParts {
  return Object.fromEntries(partNames.filter((name) => !shared[name]).map((name) => [name, version[name]]))
}
