/**
 * Keeps the references between exported objects, which get new UIDs. Dependents are written before their owners and without the stale
 * references, so the garbage collector leaves them alone, and a controller adopts them instead of creating replacements.
 */
import { groupBy } from '../../api/lists.js'
import { keyOf, type KubeObject, type UnknownObject } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import type { ResourceClient } from '../../client/client.js'
import { Gaps } from '../../copy/read/gaps.js'
import { forNewUids } from '../../copy/read/recreate.js'
import { warn } from '../warn.js'
import { applyObject, isExport } from './apply-object.js'

type Objects = ResourceClient<UnknownObject>
type Reference = Pick<OwnerReference, 'apiVersion' | 'kind' | 'name'>
/** Returns the object that a reference in a namespace names, if it exists. */
export type Find = (reference: Reference, namespace: string) => Promise<KubeObject | undefined>

const definitions = new Set(['Namespace', 'CustomResourceDefinition'])
/** Admission or a controller needs these before the objects that name them. */
const prerequisites = new Set(['Node', 'ServiceAccount', 'PriorityClass', 'RuntimeClass', 'StorageClass', 'PersistentVolume'])
/** These could reject exported objects, which their own cluster has already admitted. */
const admissionRules = new Set(['ResourceQuota', 'LimitRange', 'MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'])

/** Returns the objects in the stages in which to write them. Without an export among them, only namespaces and CRDs move ahead. */
export function stagesOf(objects: readonly UnknownObject[]): UnknownObject[][] {
  const hasExport = objects.some(({ metadata }) => metadata.uid)
  const links = objects.flatMap((dependent) => ownersOf(dependent).map(({ uid }) => ({ uid, dependent })))
  const linksTo = groupBy(links, ({ uid }) => uid)
  const heights = new Map<UnknownObject, number>()
  const heightOf = (object: UnknownObject): number => {
    const known = heights.get(object)
    if (known !== undefined) return known
    let height = object.kind === 'Pod' ? 1 : 0
    // The early entry ends a cycle of owners.
    heights.set(object, height)
    for (const { dependent } of linksTo.get(object.metadata.uid ?? '') ?? []) height = Math.max(height, heightOf(dependent) + 1)
    heights.set(object, height)
    return height
  }
  const stageOf = (object: UnknownObject): number => {
    const { kind = '', metadata } = object
    if (definitions.has(kind)) return -2
    if (!hasExport || prerequisites.has(kind)) return -1
    return metadata.uid && admissionRules.has(kind) ? Number.MAX_SAFE_INTEGER : heightOf(object)
  }
  return [...groupBy(objects, stageOf)].sort(([a], [b]) => a - b).map(([, stage]) => stage)
}

/** The API server reports a malformed list. */
const ownersOf = ({ metadata: { ownerReferences } }: KubeObject): OwnerReference[] =>
  Array.isArray(ownerReferences) ? ownerReferences : []

/** A ReferenceKeeper writes the objects of one call of `apply`. */
export class ReferenceKeeper {
  readonly #uids: ReadonlySet<string | undefined>
  readonly #find: Find
  readonly #afterWrites: (() => Promise<void>)[] = []
  readonly #lost = new Gaps()

  constructor(objects: readonly UnknownObject[], find: Find) {
    this.#uids = new Set(objects.flatMap(({ metadata }) => metadata.uid ?? []))
    this.#find = find
  }

  /** Returns the stored object. `finish` updates it in place if it still lacks an owner. */
  async apply(objects: Objects, object: UnknownObject): Promise<UnknownObject> {
    const isExported = await isExport(objects, object)
    const claimUid = (object as PersistentVolume).spec?.claimRef?.uid
    const body = isExported || this.#uids.has(claimUid) ? forNewUids(object) : object
    if (isExported) this.#afterWrites.push(() => this.#checkBinding(object))
    if (ownersOf(object).length === 0) return applyObject(objects, body, isExported)
    const { ownerReferences, missing } = await this.#currentOwners(object, isExported)
    const stored = await applyObject(objects, { ...body, metadata: { ...body.metadata, ownerReferences } }, isExported)
    if (missing.length > 0) this.#afterWrites.push(() => this.#link(objects, object, stored, isExported))
    return stored
  }

  /** Adds the references to the owners that were written later, and warns of the references that lead nowhere. */
  async finish(): Promise<void> {
    for (const step of this.#afterWrites) await step()
    for (const { message } of this.#lost.list()) warn(`apply: ${message}`)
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

  async #link(objects: Objects, object: UnknownObject, stored: UnknownObject, isExported: boolean): Promise<void> {
    const { ownerReferences, missing } = await this.#currentOwners(object, isExported)
    for (const { kind, name } of missing)
      this.#lost.add(kind, 'the references to these missing owners were removed', `${kind} ${name}`, 'Apply them in the same call.')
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
      this.#lost.add(kind, `these ${kind}s stay unbound`, keyOf(object), `Apply their ${partner}s too.`)
  }
}
