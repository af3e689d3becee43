/** Resolves a binding's parameters by name or by selector (KEP-3488). */
import { cloneJson } from '../../../api/clone-json.js'
import { parseApiVersion, type UnknownObject, versionKind } from '../../../api/object.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { ParamKind, ParamRef } from '../../../api/types/admissionregistration-v1.js'
import { messageOf } from '../../../base/errors.js'
import type { ServerAccess, ServerLister } from '../../access.js'
import type { ServedResource } from '../../registry/resource.js'
import type { ResourceCatalog } from './request-views.js'

export type Params = { readonly found: readonly (UnknownObject | undefined)[] } | { readonly error: string }

export function resourceOfKind(catalog: ResourceCatalog, { apiVersion = '', kind = '' }: ParamKind): ServedResource | undefined {
  const { group, version } = parseApiVersion(apiVersion)
  for (const served of catalog.all())
    if (served.info.group === group && served.info.version === version && served.info.kind === kind) return served
  return undefined
}

export class ParamSource {
  readonly #access: ServerAccess
  readonly #catalog: ResourceCatalog
  readonly #listers = new WeakMap<ServedResource, ServerLister<UnknownObject>>()

  constructor(access: ServerAccess, catalog: ResourceCatalog) {
    this.#access = access
    this.#catalog = catalog
  }

  /** Returns an error message if the paramKind is not served. */
  misconfiguration(kind: ParamKind | undefined): string | undefined {
    if (!kind || resourceOfKind(this.#catalog, kind)) return undefined
    const { apiVersion = '', kind: name = '' } = kind
    return `failed to configure policy: failed to find resource referenced by paramKind: '${versionKind(apiVersion, name)}'`
  }

  /**
   * Finds a binding's parameters. The list is `[undefined]` if there is no paramKind or paramRef. If no object matches,
   * parameterNotFoundAction chooses between an empty list and an error.
   */
  async find(kind: ParamKind | undefined, ref: ParamRef | undefined, namespace: string): Promise<Params> {
    if (!kind) return { found: [undefined] }
    const served = resourceOfKind(this.#catalog, kind)
    if (!served || !ref) return { found: [undefined] }
    const { namespaced } = served.info
    if (!namespaced && ref.namespace) return { error: 'paramRef.namespace must not be provided for a cluster-scoped `paramKind`' }
    const where = namespaced ? ref.namespace || namespace : ''
    if (namespaced && where === '') return { error: "can't use namespaced paramRef to match cluster-scoped resources" }
    const lister = this.#listerOf(served)
    try {
      await lister.synced()
    } catch (error) {
      // A CRD update has replaced the cache.
      const current = resourceOfKind(this.#catalog, kind)
      if (current && current !== served) return this.find(kind, ref, namespace)
      return { error: `cannot read parameters of kind ${served.info.kind}: ${messageOf(error)}` }
    }
    const found = ref.name
      ? [lister.get(namespaced ? `${where}/${ref.name}` : ref.name)].filter((object) => object !== undefined)
      : this.#selected(lister, ref, namespaced ? where : undefined)
    if (found.length === 0 && ref.parameterNotFoundAction === 'Deny')
      return { error: 'no params found for policy binding with `Deny` parameterNotFoundAction' }
    const { conversion } = served
    return { found: conversion ? found.map((object) => conversion.fromStored(cloneJson(object))) : found }
  }

  #selected(lister: ServerLister<UnknownObject>, { selector }: ParamRef, namespace: string | undefined): readonly UnknownObject[] {
    const wanted = labelSelectorOf(selector ?? {})
    return lister.list(namespace).filter(({ metadata }) => wanted.matches(metadata.labels ?? {}))
  }

  #listerOf(served: ServedResource): ServerLister<UnknownObject> {
    let lister = this.#listers.get(served)
    if (!lister) this.#listers.set(served, (lister = this.#access.lister<UnknownObject>(served.info)))
    return lister
  }
}
