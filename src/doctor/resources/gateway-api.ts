/** The fields of the Gateway API that the checks read. Its kinds are custom resources, and their versions vary between installations. */
import type { KubeObject, TypedResource } from '../../api/object.js'
import type { Condition, LabelSelector } from '../../api/types/meta-v1.js'
import { type Subject, subjectOf } from '../objects/subject.js'
import { clipped } from '../objects/text.js'
import type { Conclusion } from '../findings/conclusion.js'

export const gatewayGroup = 'gateway.networking.k8s.io'

export interface Reference {
  readonly group?: string
  readonly kind?: string
  readonly namespace?: string
  readonly name?: string
  readonly sectionName?: string
  readonly port?: number
  readonly weight?: number
}

export interface Listener {
  readonly name: string
  readonly port: number
  readonly protocol: string
  readonly hostname?: string
  readonly tls?: { readonly mode?: string; readonly certificateRefs?: readonly Reference[] }
  readonly allowedRoutes?: {
    readonly namespaces?: { readonly from?: string; readonly selector?: LabelSelector }
    readonly kinds?: readonly Reference[]
  }
}

export interface Gateway extends KubeObject {
  readonly spec?: { readonly gatewayClassName?: string; readonly listeners?: readonly Listener[] }
  readonly status?: Conditions & { readonly listeners?: readonly (Conditions & { readonly name: string })[] }
}

export interface GatewayClass extends KubeObject {
  readonly spec?: { readonly controllerName?: string }
  readonly status?: Conditions
}

interface Conditions {
  readonly conditions?: readonly Condition[]
}

interface ReferenceGrant extends KubeObject {
  readonly spec?: { readonly from?: readonly Reference[]; readonly to?: readonly Reference[] }
}

export interface Route extends KubeObject {
  readonly subject: Subject
  readonly spec?: {
    readonly parentRefs?: readonly Reference[]
    readonly hostnames?: readonly string[]
    readonly rules?: readonly { readonly backendRefs?: readonly Reference[] }[]
  }
  readonly status?: { readonly parents?: readonly (Conditions & { readonly parentRef?: Reference })[] }
}

type List = <T extends KubeObject>(of: TypedResource<T>) => Promise<readonly T[]>

/** Lists a resource of the Gateway API in the newest version that has objects. */
export async function gatewayObjects<T extends KubeObject>(list: List, resource: string): Promise<readonly T[]> {
  for (const version of ['v1', 'v1beta1', 'v1alpha2']) {
    const objects = await list<T>({ group: gatewayGroup, version, resource })
    if (objects.length > 0) return objects
  }
  return []
}

/** Returns a conclusion if a Gateway API object refers to a core object in another namespace without a ReferenceGrant. */
export async function missingGrant(list: List, source: Subject, target: Subject): Promise<Conclusion | undefined> {
  if (source.namespace === target.namespace) return undefined
  const isGranted = (await gatewayObjects<ReferenceGrant>(list, 'referencegrants')).some(
    ({ metadata, spec }) =>
      metadata.namespace === target.namespace &&
      spec?.from?.some((from) => from.group === gatewayGroup && from.kind === source.kind && from.namespace === source.namespace) &&
      spec.to?.some((to) => !to.group && to.kind === target.kind && (to.name ?? target.name) === target.name),
  )
  if (isGranted) return undefined
  return {
    why: `no ReferenceGrant there allows ${source.kind}s from namespace ${source.namespace}`,
    remedy: `Create a ReferenceGrant in namespace ${target.namespace}. In "from", list group ${gatewayGroup}, kind ${source.kind} and namespace ${source.namespace}. In "to", list group "" and kind ${target.kind}.`,
  }
}

/** Lists the routes of every kind. */
export async function routesOf(list: List): Promise<readonly Route[]> {
  const lists = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'].map(async (kind) => {
    const routes = await gatewayObjects<Omit<Route, 'subject'>>(list, `${kind.toLowerCase()}s`)
    return routes.map((route) => ({ ...route, subject: { ...subjectOf(kind, route), group: gatewayGroup } }))
  })
  return (await Promise.all(lists)).flat()
}

export type ServiceReference = Subject & { readonly port: number | undefined }

/** Returns the Services to which a route sends traffic. */
export function serviceBackendsOf({ spec, subject }: Route): readonly ServiceReference[] {
  return (spec?.rules ?? [])
    .flatMap(({ backendRefs }) => backendRefs ?? [])
    .filter(({ group, kind = 'Service', weight }) => !group && kind === 'Service' && weight !== 0)
    .map(({ namespace = subject.namespace, name = '', port }) => ({ kind: 'Service', namespace, name, port }))
}

/** Returns the conditions that describe the object's current spec. */
export const currentConditions = ({ metadata }: KubeObject, { conditions }: Conditions = {}): readonly Condition[] =>
  (conditions ?? []).filter(({ observedGeneration = metadata.generation }) => observedGeneration === metadata.generation)

export const conditionText = ({ type, status, reason, message }: Condition): string =>
  clipped(`${type}=${status} (${reason})${message ? `: ${message}` : ''}`)
