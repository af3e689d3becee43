/**
 * Defines how a served resource is described: its names, scope, verbs, subresources and table columns. Built-in resources and custom
 * resources use the same description, so routing, discovery and tables handle both in the same way.
 */
import type { GroupVersionKind, GroupVersionResource, UnknownObject } from './object.js'

export type Verb = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete' | 'deletecollection'

/** A column of a Table (kubectl get). Priority 0 is shown always, 1 with -o wide. */
export interface Column {
  readonly name: string
  readonly type: string
  readonly format: string
  readonly priority: number
  readonly description?: string
}

/** A subresource, such as "pods/status". */
export interface Subresource {
  readonly name: string
  readonly verbs: readonly string[]
  /** The subresource's kind if it differs from the parent's, such as Scale or Eviction. */
  readonly kind?: GroupVersionKind
}

/** The discovery information for one built-in or custom resource in one group version. */
export interface ResourceInfo extends GroupVersionResource {
  readonly singular: string
  readonly kind: string
  readonly listKind: string
  readonly namespaced: boolean
  readonly shortNames: readonly string[]
  readonly categories: readonly string[]
  readonly verbs: readonly Verb[]
  readonly subresources: ReadonlyMap<string, Subresource>
  readonly storageVersionHash?: string | undefined
  readonly columns: readonly Column[]
  /** 'custom': the resource comes from a CustomResourceDefinition. */
  readonly typeId?: 'custom'
  /** A custom resource's field selectors in addition to name and namespace, such as "spec.color". */
  readonly selectableFields?: readonly string[]
  /** Returns the cells of a Table row, for a resource with its own columns. */
  readonly print?: (object: UnknownObject) => unknown[]
}
