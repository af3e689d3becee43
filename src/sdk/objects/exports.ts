/**
 * Keeps the references between exported objects, which get new UIDs. Dependents are written before their owners and without the stale
 * references, so the garbage collector leaves them alone, and a controller adopts them instead of creating replacements.
 */
import { keyOf, type KubeObject, type UnknownObject } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import { warning } from '../../base/warning.js'
import type { ResourceClient } from '../../client/client.js'
import { Gaps } from '../../copy/read/gaps.js'
import { forNewUids } from '../../copy/read/recreate.js'
import { warn } from '../warn.js'
import { applyObject, isExport } from './apply-object.js'

type Objects = ResourceClient<UnknownObject>
type Reference = Pick<OwnerReference, 'apiVersion' | 'kind' | 'name'>
/** Returns the object that a reference in a namespace names, if it exists. */
export type Find = (reference: Reference, namespace: string) => Promise<KubeObject | undefined>

/** The API server reports a malformed list. */
export const ownersOf = ({ metadata: { ownerReferences } }: KubeObject): OwnerReference[] =>
  Array.isArray(ownerReferences) ? ownerReferences : []

/** An object that was stored without some of its owners. */
interface Unlinked {
  readonly objects: Objects
  readonly object: UnknownObject
  readonly stored: UnknownObject
  readonly isExported: boolean
}

/** A ReferenceKeeper writes the objects of one call of `apply`. */
export class ReferenceKeeper {
  readonly #uids: ReadonlySet<string | undefined>
  readonly #find: Find
  readonly #exported: UnknownObject[] = []
  readonly #unlinked = new Set<Unlinked>()
  readonly #missingOwners = new Gaps()
  readonly #unbound = new Gaps()

  constructor(objects: readonly UnknownObject[], find: Find) {
    this.#uids = new Set(objects.flatMap(({ metadata }) => metadata.uid ?? []))
    this.#find = find
  }

  /** Returns the stored object. `finish` updates it in place if it still lacks an owner. */
  async apply(objects: Objects, object: UnknownObject): Promise<UnknownObject> {
    const isExported = await isExport(objects, object)
    const claimUid = (object as PersistentVolume).spec?.claimRef?.uid
    const body = isExported || this.#uids.has(claimUid) ? forNewUids(object) : object
    if (isExported) this.#exported.push(object)
    if (ownersOf(object).length === 0) return applyObject(objects, body, isExported)
    const { ownerReferences, missing } = await this.#currentOwners(object, isExported)
    const stored = await applyObject(objects, { ...body, metadata: { ...body.metadata, ownerReferences } }, isExported)
    if (missing.length > 0) this.#unlinked.add({ objects, object, stored, isExported })
    return stored
  }

  /** Adds the references of the objects whose owners all exist by now. */
  async linkOwners(): Promise<void> {
    for (const unlinked of this.#unlinked) {
      const { missing } = await this.#currentOwners(unlinked.object, unlinked.isExported)
      if (missing.length > 0) continue
      await this.#link(unlinked)
      this.#unlinked.delete(unlinked)
    }
  }

  /** Adds the remaining references to owners, and throws if an owner does not exist. Kubernetes would delete its dependents. */
  async finish(isPermissive: boolean): Promise<void> {
    for (const unlinked of this.#unlinked) await this.#link(unlinked)
    for (const object of this.#exported) await this.#checkBinding(object)
    for (const { message } of this.#unbound.list()) warn(warning(`apply: ${message}`, { sameAs: 'Kubernetes' }))
    for (const { message } of this.#missingOwners.list()) {
      if (!isPermissive) throw new Error(`apply: ${message} To keep the objects without them, pass { permissive: true } to startCluster.`)
      warn(warning(`apply: ${message}`, { chosenWith: 'permissive' }))
    }
  }

  /** A test may write a dangling reference on purpose, so only the references from or to an export change. */
  async #currentOwners(object: UnknownObject, isExported: boolean): Promise<Record<'ownerReferences' | 'missing', OwnerReference[]>> {
    const ownerReferences: OwnerReference[] = []
    const missing: OwnerReference[] = []
    for (const owner of ownersOf(object)) {
      const follows = isExported || this.#uids.has(owner.uid)
      const uid = follows ? (await this.#find(owner, object.metadata.namespace ?? ''))?.metadata.uid : (owner.uid ?? '')
      if (uid === undefined) missing.push(owner)
      else ownerReferences.push({ ...owner, uid })
    }
    return { ownerReferences, missing }
  }

  async #link({ objects, object, stored, isExported }: Unlinked): Promise<void> {
    const { ownerReferences, missing } = await this.#currentOwners(object, isExported)
    const remedy = 'Apply them in the same call, or remove the ownerReferences.'
    for (const { kind, name } of missing)
      this.#missingOwners.add(kind, 'these owners do not exist, so the objects were stored without them', `${kind} ${name}`, remedy)
    if (ownerReferences.length === 0) return
    const { namespace = '', name = '' } = stored.metadata
    Object.assign(stored, await ignoreNotFound(objects.patch(namespace, name, { type: 'merge', body: { metadata: { ownerReferences } } })))
  }

  async #checkBinding(object: UnknownObject): Promise<void> {
    const { kind = '' } = object
    if (kind !== 'PersistentVolume' && kind !== 'PersistentVolumeClaim') return
    const { claimRef } = (object as PersistentVolume).spec ?? {}
    const name = claimRef?.name ?? (object as PersistentVolumeClaim).spec?.volumeName
    const partner = claimRef ? 'PersistentVolumeClaim' : 'PersistentVolume'
    if (name && !(await this.#find({ apiVersion: 'v1', kind: partner, name }, claimRef?.namespace ?? 'default')))
      this.#unbound.add(kind, `these ${kind}s stay unbound`, keyOf(object), `Apply their ${partner}s too.`)
  }
}
