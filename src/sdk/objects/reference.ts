/** Finds the resource and the name of the object that a test refers to. */
import type { ResourceInfo } from '../../api/kinds.js'
import { apiVersionOf } from '../../api/object.js'

/** An ObjectRef names an object: as in kubectl (`deployment/web`), by its kind and name, or as the object itself. */
export type ObjectRef =
  | string
  | { readonly apiVersion?: string; readonly kind: string; readonly namespace?: string; readonly name: string }
  | { readonly apiVersion?: string; readonly kind?: string; readonly metadata?: { readonly namespace?: string; readonly name?: string } }

export interface Reference {
  readonly apiVersion: string | undefined
  /** A kind, or any name of a resource that kubectl accepts. */
  readonly kind: string
  readonly namespace: string | undefined
  readonly name: string
}

export function referenceOf(ref: ObjectRef): Reference {
  const [kind, name, ...rest] = typeof ref === 'string' ? ref.split('/') : [ref.kind, 'name' in ref ? ref.name : ref.metadata?.name]
  if (!kind || !name || rest.length > 0)
    throw new TypeError(
      `${JSON.stringify(ref).slice(0, 200)} does not name an object. Pass 'KIND/NAME', { kind, name }, or an object with a kind.`,
    )
  if (typeof ref === 'string') return { apiVersion: undefined, kind, namespace: undefined, name }
  return { apiVersion: ref.apiVersion, kind, name, namespace: 'name' in ref ? ref.namespace : ref.metadata?.namespace }
}

/** If several groups have the kind, a built-in one wins, as in kubectl. Throws if the cluster serves none. */
export function resourceOf({ apiVersion, kind }: Pick<Reference, 'apiVersion' | 'kind'>, served: readonly ResourceInfo[]): ResourceInfo {
  const wanted = kind.toLowerCase()
  const isNamed = (info: ResourceInfo): boolean =>
    [info.kind.toLowerCase(), info.resource, ...info.shortNames].some((name) => wanted === name || wanted === `${name}.${info.group}`)
  const found = served.find((info) => isNamed(info) && (apiVersion ?? apiVersionOf(info)) === apiVersionOf(info))
  if (found) return found
  throw new Error(`the cluster has no kind ${kind}${apiVersion ? ` in ${apiVersion}` : ''}. Check the spelling, or apply its CRD first.`)
}
