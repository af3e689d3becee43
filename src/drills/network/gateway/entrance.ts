/** Follows the requests for one host through a Gateway and its HTTPRoutes, as a conformant controller would. */
import { labelSelectorOf } from '../../../api/selectors/label.js'
import { resources } from '../../../client/resources.js'
import type { DrillContext } from '../../drill.js'
import { lookUpGlobal } from '../../lookup.js'
import type { Route } from '../routing.js'
import type { GatewaySpec, Listener, Reference } from './gateway-schema.js'
import type { HttpRouteSpec, HttpRule } from './http-route-schema.js'
import { lacksSchema } from './install.js'
import { readObjects } from './objects.js'
import { gatewayGroup } from './schema-parts.js'

export interface Address {
  /** The name of both the Gateway and the HTTPRoute. */
  readonly name: string
  readonly protocol: 'HTTP' | 'HTTPS'
  readonly port: number
  readonly host: string
}

export interface Entrance {
  readonly className?: string | undefined
  /** The listener that accepts the requests. */
  readonly listener?: Listener
  readonly routes: readonly Route[]
  /** Explains why there are no routes, if an object is too broad or cannot be evaluated. */
  readonly problem?: string | undefined
}

/** Returns the listener and the routes that serve an address. */
export async function entranceAt(context: DrillContext, address: Address): Promise<Entrance> {
  const { name, host } = address
  if (await lacksSchema(context))
    return { routes: [], problem: 'the CRDs of the Gateway API have no schema, so end the drill or exam and start it again' }
  const gateway = (await readObjects<GatewaySpec>(context, 'Gateway')).find((each) => each.metadata.name === name)
  const listener = listenerFor(gateway?.spec.listeners ?? [], address)
  if (!listener) return { routes: [] }
  const closed = { className: gateway?.spec.gatewayClassName, listener, routes: [] }
  const all = await readObjects<HttpRouteSpec>(context, 'HTTPRoute')
  const own = all.find((each) => each.metadata.name === name)
  const isAttached = ({ parentRefs = [], hostnames = [] }: HttpRouteSpec): boolean =>
    (hostnames.length === 0 || hostnames.some((each) => covers(each, host))) &&
    parentRefs.some(
      ({ sectionName = listener.name, port = listener.port, ...parent }) =>
        localName(context, parent, 'Gateway') === name && sectionName === listener.name && port === listener.port,
    )
  if (!own || !isAttached(own.spec) || !(await allowsRoutes(context, listener))) return closed
  const { hostnames = [] } = own.spec
  if (listener.hostname !== host && (hostnames.length === 0 || hostnames.some((each) => each !== host)))
    return { ...closed, problem: `HTTPRoute ${name} also serves hosts other than ${host}` }
  const rules = all.flatMap(({ spec }) => (isAttached(spec) ? spec.rules : []))
  if (rules.some(({ matches }) => matches.some(({ path }) => path.type === 'RegularExpression')))
    return { ...closed, problem: 'the meaning of a RegularExpression path depends on the controller, so use Exact or PathPrefix' }
  return { ...closed, routes: rules.flatMap((rule) => routesOf(context, rule)) }
}

/** Returns the name in a reference, if it refers to an object of this kind in the drill's namespace. */
export function localName({ namespace }: DrillContext, reference: Reference, kind: 'Gateway' | 'Service' | 'Secret'): string | undefined {
  const isOfKind = reference.kind === kind && reference.group === (kind === 'Gateway' ? gatewayGroup : '')
  return isOfKind && (reference.namespace ?? namespace) === namespace ? reference.name : undefined
}

const covers = (pattern: string, host: string): boolean => (pattern.startsWith('*') ? host.endsWith(pattern.slice(1)) : pattern === host)

/** Returns the listener with the most specific hostname, which alone gets the requests. */
function listenerFor(listeners: readonly Listener[], { protocol, port, host }: Address): Listener | undefined {
  const candidates = listeners.filter((each) => each.port === port && each.protocol !== 'UDP' && covers(each.hostname ?? '*', host))
  const specificity = ({ hostname = '' }: Listener): number => hostname.replace('*', '').length
  const isConflicted = candidates.some((each) => each.protocol !== protocol)
  return isConflicted ? undefined : candidates.sort((a, b) => specificity(b) - specificity(a))[0]
}

async function allowsRoutes(context: DrillContext, { allowedRoutes: { kinds = [], namespaces } }: Listener): Promise<boolean> {
  if (kinds.length > 0 && !kinds.some(({ group, kind }) => group === gatewayGroup && kind === 'HTTPRoute')) return false
  if (namespaces.from !== 'Selector') return true
  const own = await lookUpGlobal(context, resources.namespaces, context.namespace)
  try {
    return labelSelectorOf(namespaces.selector).matches(own?.metadata.labels)
  } catch {
    // The CRD accepts a selector with an unknown operator.
    return false
  }
}

/** With one of these filters, the backend gets another URL or no request at all. */
const diverting = new Set(['RequestRedirect', 'URLRewrite', 'ExtensionRef'])

function routesOf(context: DrillContext, { matches, filters = [], backendRefs = [] }: HttpRule): readonly Route[] {
  const used = backendRefs.filter(({ weight }) => weight > 0)
  const isDiverted = [...filters, ...used.flatMap((each) => each.filters ?? [])].some(({ type }) => diverting.has(type))
  const names = used.map((each) => (each.port === 80 ? localName(context, each, 'Service') : undefined))
  const backend = !isDiverted && new Set(names).size === 1 ? names[0] : undefined
  if (matches.length === 0) return [{ path: '/', backend }]
  return matches.map(({ path, method, headers = [], queryParams = [] }) => ({
    path: path.value,
    isExact: path.type === 'Exact',
    method,
    isConditional: headers.length + queryParams.length > 0,
    backend,
  }))
}
