import type { KubeObject } from '../../api/object.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import type { DiscoveredResource } from '../../client/served-resources.js'

export const orphanFinalizer = 'orphan'
export const foregroundFinalizer = 'foregroundDeletion'

/** Identifies an object, based on either its own metadata or an owner reference to it. */
export interface Identity {
  readonly apiVersion: string
  readonly kind: string
  readonly namespace: string
  readonly name: string
  readonly uid: string
}

/** An object in the graph of owners, found by its uid. */
export class Node {
  identity: Identity
  /** Undefined for a virtual node, which is known only from owner references. */
  resource: DiscoveredResource | undefined
  owners: readonly OwnerReference[] = []
  /** Whether the object is in foreground deletion and waits for its blocking dependents. */
  isDeletingDependents = false
  isBeingDeleted = false
  #dependents: Set<Node> | undefined

  constructor(identity: Identity, resource?: DiscoveredResource) {
    this.identity = identity
    this.resource = resource
  }

  get isObserved(): boolean {
    return this.resource !== undefined
  }

  get dependents(): ReadonlySet<Node> {
    return this.#dependents ?? none
  }

  addDependent(node: Node): void {
    this.#dependents ??= new Set()
    this.#dependents.add(node)
  }

  removeDependent(node: Node): void {
    this.#dependents?.delete(node)
    if (this.#dependents?.size === 0) this.#dependents = undefined
  }

  /** Yields the dependents that have blockOwnerDeletion set for this object. */
  *blockingDependents(): Iterable<Node> {
    const { uid } = this.identity
    for (const node of this.dependents) if (node.owners.some((owner) => owner.uid === uid && owner.blockOwnerDeletion)) yield node
  }
}

const none: ReadonlySet<Node> = new Set()

export function hasFinalizer({ metadata }: KubeObject, finalizer: string): boolean {
  return metadata.finalizers?.includes(finalizer) ?? false
}

export function sameIdentity(a: Identity, b: Identity): boolean {
  return a.uid === b.uid && a.name === b.name && a.namespace === b.namespace && a.kind === b.kind && a.apiVersion === b.apiVersion
}

/** Returns whether a dependent's owner reference matches the identity. A cluster-scoped owner matches from any namespace. */
export function refersTo(owner: OwnerReference, dependent: Identity, identity: Identity): boolean {
  return (
    owner.uid === identity.uid &&
    owner.name === identity.name &&
    owner.kind === identity.kind &&
    owner.apiVersion === identity.apiVersion &&
    (identity.namespace === '' || identity.namespace === dependent.namespace)
  )
}
