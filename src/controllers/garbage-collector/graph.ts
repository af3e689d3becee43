/**
 * The dependency graph, built from watch events. It does no I/O and reports the nodes to process to `work`.
 *
 * An owner that is referenced but not yet observed is a virtual node, which has no resource. The collector reads it live and calls `absent`
 * if it does not exist. References are not trusted until the owner is observed. Two dependents can use different names for one UID, and a
 * forged reference must not cause the deletion of an unrelated object.
 */
import { apiVersionOf, type KubeObject } from '../../api/object.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import type { DiscoveredResource } from '../../client/served-resources.js'
import { AbsentOwners } from './absent-owners.js'
import { foregroundFinalizer, hasFinalizer, type Identity, Node, orphanFinalizer, refersTo, sameIdentity } from './node.js'

export interface GraphWork {
  /** Enqueues the node for a check of its owners. */
  attemptToDelete(node: Node): void
  /** Enqueues the node to have its dependents orphaned. */
  attemptToOrphan(node: Node): void
  /** Reports that the node references an owner in another namespace, which is invalid. */
  invalidNamespace(node: Node, owner: Identity): void
}

export class Graph {
  readonly absentOwners = new AbsentOwners()
  readonly #nodes = new Map<string, Node>()
  readonly #work: GraphWork

  constructor(work: GraphWork) {
    this.#work = work
  }

  get size(): number {
    return this.#nodes.size
  }

  get(uid: string): Node | undefined {
    return this.#nodes.get(uid)
  }

  /** Records that an object was added or updated. `old` is its previous state, if known. */
  observe(resource: DiscoveredResource, object: KubeObject, old?: KubeObject): void {
    const identity = identityOf(resource, object)
    let node = this.#nodes.get(identity.uid)
    const isNew = node === undefined
    const owners = object.metadata.ownerReferences ?? []
    if (!node) this.#nodes.set(identity.uid, (node = new Node(identity, resource)))
    else this.#setIdentity(node, identity, resource)
    this.#updateOwners(node, owners, isNew)
    if (object.metadata.deletionTimestamp) node.isBeingDeleted = true
    this.#processTransitions(node, object, isNew ? undefined : old)
  }

  /** Records that an object was deleted. */
  remove(uid: string): void {
    const node = this.#nodes.get(uid)
    if (node) this.#remove(node, node.identity)
  }

  /** Records that a live read found no object with this identity. The UID may still exist under another identity. */
  absent(identity: Identity): void {
    const node = this.#nodes.get(identity.uid)
    if (!node) return
    const { matching, others } = partition(node.dependents, identity)
    if (node.isObserved) {
      if (sameIdentity(node.identity, identity)) this.#remove(node, identity)
      else this.#orphaned(identity, matching)
      return
    }
    if (others.length === 0) return this.#remove(node, identity)
    this.#orphaned(identity, matching)
    if (!sameIdentity(node.identity, identity)) return
    const next = otherIdentity(others, identity)
    if (!next) return
    node.identity = next
    this.#work.attemptToDelete(node)
  }

  /** Caches the owner as absent and enqueues its dependents. */
  #orphaned(owner: Identity, dependents: readonly Node[]): void {
    if (dependents.length === 0) return
    this.absentOwners.add(owner)
    for (const dependent of dependents) this.#work.attemptToDelete(dependent)
  }

  /** Sets a node's observed identity. If the node was virtual, it enqueues the dependents whose references do not match. */
  #setIdentity(node: Node, identity: Identity, resource: DiscoveredResource): void {
    if (!node.isObserved && !sameIdentity(node.identity, identity))
      for (const dependent of partition(node.dependents, identity).others) {
        if (identity.namespace !== '' && dependent.identity.namespace !== identity.namespace)
          this.#work.invalidNamespace(dependent, identity)
        this.#work.attemptToDelete(dependent)
      }
    node.identity = identity
    node.resource = resource
  }

  #updateOwners(node: Node, owners: readonly OwnerReference[], isNew: boolean): void {
    const before = node.owners
    node.owners = owners
    if (sameOwners(before, owners)) return
    const had = new Map(before.map((owner) => [owner.uid, owner]))
    const added = owners.filter((owner) => !had.has(owner.uid))
    const has = new Map(owners.map((owner) => [owner.uid, owner]))
    for (const owner of before) {
      const now = has.get(owner.uid)
      // This dependent may have been blocking the owner's foreground deletion.
      if (owner.blockOwnerDeletion && !now?.blockOwnerDeletion) this.#wake(owner.uid)
      if (!now) this.#disown(node, owner.uid)
    }
    if (this.#addToOwners(node, added) && (isNew || added.length > 0)) this.#work.attemptToDelete(node)
  }

  /** Links the node to its owners. Returns true if any reference does not match its owner's identity. */
  #addToOwners(node: Node, owners: readonly OwnerReference[]): boolean {
    let hasMismatch = false
    for (const owner of owners) {
      const { apiVersion, kind, name, uid } = owner
      const found = this.#nodes.get(uid)
      if (!found) {
        const virtualNode = new Node({ apiVersion, kind, name, uid, namespace: node.identity.namespace })
        this.#nodes.set(uid, virtualNode)
        virtualNode.addDependent(node)
        this.#work.attemptToDelete(virtualNode)
        continue
      }
      found.addDependent(node)
      if (refersTo(owner, node.identity, found.identity)) continue
      hasMismatch = true
      const { namespace } = found.identity
      if (found.isObserved && namespace !== '' && namespace !== node.identity.namespace) this.#work.invalidNamespace(node, found.identity)
    }
    return hasMismatch
  }

  #wake(uid: string): void {
    const owner = this.#nodes.get(uid)
    if (owner) this.#work.attemptToDelete(owner)
  }

  #disown(node: Node, uid: string): void {
    const owner = this.#nodes.get(uid)
    if (!owner) return
    owner.removeDependent(node)
    // Drop a virtual node that has no dependents left.
    if (!owner.isObserved && owner.dependents.size === 0) this.#nodes.delete(uid)
  }

  /** Handles the start of an orphan or foreground deletion. */
  #processTransitions(node: Node, object: KubeObject, old: KubeObject | undefined): void {
    if (begins(object, old, orphanFinalizer)) return this.#work.attemptToOrphan(node)
    if (!begins(object, old, foregroundFinalizer)) return
    node.isDeletingDependents = true
    for (const dependent of node.dependents) this.#work.attemptToDelete(dependent)
    this.#work.attemptToDelete(node)
  }

  #remove(node: Node, identity: Identity): void {
    this.#nodes.delete(identity.uid)
    for (const { uid } of node.owners) this.#disown(node, uid)
    if (node.dependents.size > 0) this.absentOwners.add(identity)
    for (const dependent of node.dependents) this.#work.attemptToDelete(dependent)
    for (const { uid } of node.owners) {
      const owner = this.#nodes.get(uid)
      if (owner?.isDeletingDependents) this.#work.attemptToDelete(owner)
    }
  }
}

function identityOf(resource: DiscoveredResource, { metadata }: KubeObject): Identity {
  const { namespace = '', name = '', uid = '' } = metadata
  return { apiVersion: apiVersionOf(resource), kind: resource.kind, namespace, name, uid }
}

function begins(object: KubeObject, old: KubeObject | undefined, finalizer: string): boolean {
  const is = (state: KubeObject) => state.metadata.deletionTimestamp !== undefined && hasFinalizer(state, finalizer)
  return is(object) && !(old && is(old))
}

function sameOwners(a: readonly OwnerReference[], b: readonly OwnerReference[]): boolean {
  return a.length === b.length && a.every((owner, i) => owner.uid === b[i]?.uid && owner.blockOwnerDeletion === b[i].blockOwnerDeletion)
}

/**
 * Splits dependents by whether their reference to the UID matches this identity. A dependent with two different references is in both
 * lists.
 */
function partition(dependents: ReadonlySet<Node>, identity: Identity): { matching: Node[]; others: Node[] } {
  const matching: Node[] = []
  const others: Node[] = []
  for (const dependent of dependents) {
    const about = dependent.owners.filter((owner) => owner.uid === identity.uid)
    if (about.some((owner) => refersTo(owner, dependent.identity, identity))) matching.push(dependent)
    if (about.some((owner) => !refersTo(owner, dependent.identity, identity))) others.push(dependent)
  }
  return { matching, others }
}

/** Returns the next identity that the dependents use for the owner. The order is fixed, so that each is tried in turn. */
function otherIdentity(dependents: readonly Node[], tried: Identity): Identity | undefined {
  const text = ({ apiVersion, kind, namespace, name }: Identity) => [apiVersion, kind, namespace, name].join('\0')
  const candidates = dependents.flatMap((dependent) =>
    dependent.owners
      .filter((owner) => owner.uid === tried.uid)
      .map(({ apiVersion, kind, name, uid }) => ({ apiVersion, kind, name, uid, namespace: dependent.identity.namespace })),
  )
  const sorted = candidates.filter((each) => !sameIdentity(each, tried)).sort((a, b) => (text(a) < text(b) ? -1 : 1))
  return sorted.find((each) => text(each) > text(tried)) ?? sorted[0]
}
