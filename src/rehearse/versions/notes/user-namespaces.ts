/** Checks the note about the ID range of user namespaces, which arrived in several minor versions. */
import type { Node } from '../../../api/types/core-v1.js'
import { kubeletVersionOf } from './installers.js'
import { type Outcome, passed, type Upgrade, unchecked } from './note.js'
import { numbersOf } from './numbers.js'

/** The first patch release with the change, by minor version. */
export const userNamespacePatches = { 35: 11, 36: 7, 37: 3 } as const

export function checkUserNamespaceIds({ nodes }: Upgrade): Outcome {
  return nodes.length > 0 && nodes.every(hasChange) ? passed('Each kubelet already has this change from a patch release.') : unchecked
}

function hasChange(node: Node): boolean {
  const [, minor, patch = 0] = numbersOf(kubeletVersionOf(node)) ?? []
  return Object.entries(userNamespacePatches).some(([since, first]) => Number(since) === minor && patch >= first)
}
