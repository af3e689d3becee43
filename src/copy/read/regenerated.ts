/** Recognizes the objects that a cluster writes itself, so that a copy does not miss them. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import type { Service } from '../../api/types/core-v1.js'
import { objectsOfKind } from '../copy.js'
import { builtinOf } from './kinds.js'

const regeneratedKinds = new Set(['Event', 'IPAddress', 'ComponentStatus'])
const controlPlaneLeases = /^(?:kube-node-lease\/|kube-system\/(?:kube-)?apiserver-|kube-system\/kube-(?:scheduler|controller-manager)$)/

/** Returns a function that says whether a copy writes that one of the objects itself. */
export function regeneratedAmong(objects: readonly UnknownObject[]): (object: UnknownObject) => boolean {
  const selecting = objectsOfKind<Service>(objects, 'v1', 'Service').filter(({ spec }) => spec?.selector)
  const managedEndpoints = new Set(selecting.map(namespacedKeyOf))
  return (object) => {
    if (!builtinOf(object)) return false
    if (object.kind === 'Lease') return isControlPlaneLease(object)
    // An export has the same addresses in its EndpointSlices.
    if (object.kind === 'Endpoints') return Boolean(object.metadata.uid) || managedEndpoints.has(namespacedKeyOf(object))
    return regeneratedKinds.has(object.kind ?? '')
  }
}

/** Returns true for the Lease of a kubelet or of a control plane component. */
export function isControlPlaneLease(lease: UnknownObject): boolean {
  return controlPlaneLeases.test(keyOf(lease))
}

function namespacedKeyOf({ metadata: { namespace, name } }: Pick<UnknownObject, 'metadata'>): string {
  return `${namespace || 'default'}/${name}`
}
