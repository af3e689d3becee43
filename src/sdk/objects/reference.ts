/** Finds the resource and the name of the object that a test refers to. */
import type { ResourceInfo } from '../../api/kinds.js'
import { apiVersionOf } from '../../api/object.js'
import { suggestion } from '../check-shape.js'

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

type Type = Pick<Reference, 'apiVersion' | 'kind'>

export function referenceOf(ref: ObjectRef): Reference {
  const [kind, name, ...rest] = typeof ref === 'string' ? ref.split('/') : [ref.kind, 'name' in ref ? ref.name : ref.metadata?.name]
  if (!kind || !name || rest.length > 0)
    throw new TypeError(
      `${JSON.stringify(ref).slice(0, 200)} does not name an object. Pass 'KIND/NAME', { kind, name }, or an object with a kind.`,
    )
  if (typeof ref === 'string') return { apiVersion: undefined, kind, namespace: undefined, name }
  if ('name' in ref) rejectMisspelledFields(ref)
  return { apiVersion: ref.apiVersion, kind, name, namespace: 'name' in ref ? ref.namespace : ref.metadata?.namespace }
}

/** If several groups have the kind, a built-in one wins, as in kubectl. */
export function findResource({ apiVersion, kind }: Type, served: readonly ResourceInfo[]): ResourceInfo | undefined {
  const wanted = kind.toLowerCase()
  const isNamed = (info: ResourceInfo): boolean =>
    [info.kind.toLowerCase(), info.resource, ...info.shortNames].some((name) => wanted === name || wanted === `${name}.${info.group}`)
  return served.find((info) => isNamed(info) && (apiVersion ?? apiVersionOf(info)) === apiVersionOf(info))
}

/** Works like `findResource`, but throws if the cluster does not serve the kind. */
export function resourceOf(type: Type, served: readonly ResourceInfo[]): ResourceInfo {
  const found = findResource(type, served)
  if (found) return found
  throw new Error(unknownKind(type))
}

export function unknownKind({ apiVersion, kind }: Type): string {
  return `the cluster has no kind ${kind}${apiVersion ? ` in ${apiVersion}` : ''}. Check the spelling, or apply its CRD first.`
}

/** A reference can be any object with a kind and a name, such as an owner reference, so only a near miss is an error. */
function rejectMisspelledFields(ref: object): void {
  const optional = ['apiVersion', 'namespace']
  for (const key of Object.keys(ref).filter((each) => !optional.includes(each))) {
    const hint = suggestion(key, optional)
    if (hint) throw new TypeError(`a reference to an object has no field named ${key}.${hint}`)
  }
}
