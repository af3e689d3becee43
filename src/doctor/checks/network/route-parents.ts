/** Applies the Gateway API's rules for attaching a route to the listeners of a Gateway. */
import { keyOf } from '../../../api/object.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Namespace } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { kubectlOn } from '../../kubectl.js'
import { type Gateway, gatewayGroup, type Listener, type Reference, type Route, type RouteProblem } from './gateway-api.js'

export interface Parents {
  /** The Gateways by "namespace/name". */
  readonly gateways: ReadonlyMap<string, Gateway>
  readonly namespaces: ReadonlyMap<string | undefined, Namespace>
}

/** Returns why the route cannot attach to the parent, or undefined if it can or the parent is not a Gateway. */
export function parentProblem(route: Route, parent: Reference, { gateways, namespaces }: Parents): RouteProblem | undefined {
  const { subject } = route
  const { group = gatewayGroup, kind = 'Gateway', namespace = subject.namespace, name, sectionName, port } = parent
  if (group !== gatewayGroup || kind !== 'Gateway') return undefined
  const problem = (why: string, remedy: string, command: string) => ({
    why: `cannot attach to Gateway ${namespace}/${name}: ${why}`,
    remedy,
    commands: [command],
  })
  const editRoute = kubectlOn('edit', subject)
  const editGateway = sh`kubectl edit gateways.gateway.networking.k8s.io ${name} -n ${namespace}`

  const gateway = gateways.get(`${namespace}/${name}`)
  if (!gateway) {
    const namesake = [...gateways.values()].find(({ metadata }) => metadata.name === name)
    return namesake
      ? problem(`it does not exist, but Gateway ${keyOf(namesake)} does`, 'Set the namespace in parentRefs.', editRoute)
      : problem('it does not exist', 'Create the Gateway, or correct parentRefs.', editRoute)
  }
  const all = gateway.spec?.listeners ?? []
  const named = all.filter((each) => (sectionName ?? each.name) === each.name && (port ?? each.port) === each.port)
  if (named.length === 0) {
    const wanted = `${sectionName ? ` named ${sectionName}` : ''}${port ? ` on port ${port}` : ''}`
    const known = all.map((each) => `${each.name} (${each.port})`).join(', ')
    return problem(`it has no listener${wanted}, only ${known}`, 'Correct sectionName or port in parentRefs.', editRoute)
  }
  const ofKind = named.filter((listener) => allowsKind(listener, subject.kind))
  if (ofKind.length === 0)
    return problem(
      `the protocol or allowedRoutes.kinds of listener ${namesOf(named)} excludes ${subject.kind}s`,
      'Add a listener for this kind of route.',
      editGateway,
    )
  // The listeners for the route's hostnames are the ones whose allowedRoutes matter.
  const hostnames = route.spec?.hostnames ?? []
  const ofHost = ofKind.filter(({ hostname }) => !hostname || hostnames.length === 0 || hostnames.some((each) => overlap(each, hostname)))
  if (ofHost.length === 0)
    return problem(
      `no listener has a hostname that matches ${hostnames.join(', ')}, only ${ofKind.map(({ hostname }) => hostname).join(', ')}`,
      "Correct the route's hostnames, or add a listener for them.",
      editRoute,
    )
  const home = namespaces.get(subject.namespace)
  const limits = ofHost.map((listener) => namespaceLimit(listener, namespace === subject.namespace, home))
  if (limits.includes(undefined)) return undefined
  return problem(
    `listener ${ofHost[0]?.name} allows only routes from ${limits[0]}`,
    "Allow the route's namespace in the listener's allowedRoutes.namespaces.",
    editGateway,
  )
}

const namesOf = (listeners: readonly Listener[]): string => listeners.map(({ name }) => name).join(', ')

const kindsByProtocol: ReadonlyMap<string, readonly string[]> = new Map([
  ['HTTP', ['HTTPRoute', 'GRPCRoute']],
  ['HTTPS', ['HTTPRoute', 'GRPCRoute']],
  ['TLS', ['TLSRoute', 'TCPRoute']],
  ['TCP', ['TCPRoute']],
  ['UDP', ['UDPRoute']],
])

/** An implementation can define protocols of its own, which may carry any kind. */
function allowsKind({ allowedRoutes, protocol }: Listener, kind: string): boolean {
  if (allowedRoutes?.kinds?.length) return allowedRoutes.kinds.some((each) => each.kind === kind)
  return kindsByProtocol.get(protocol)?.includes(kind) ?? true
}

const covers = (pattern: string, hostname: string): boolean => pattern.startsWith('*.') && hostname.endsWith(pattern.slice(1))
const overlap = (a: string, b: string): boolean => a === b || covers(a, b) || covers(b, a)

/** Describes the namespaces that the listener allows, if the route's namespace is known not to be one of them. */
function namespaceLimit({ allowedRoutes }: Listener, isSame: boolean, home: Namespace | undefined): string | undefined {
  const { from = 'Same', selector = {} } = allowedRoutes?.namespaces ?? {}
  if (from === 'Same') return isSame ? undefined : "the Gateway's own namespace"
  if (from !== 'Selector' || !home) return undefined
  const wanted = labelSelectorOf(selector)
  return wanted.matches(home.metadata.labels) ? undefined : `namespaces with ${wanted.text}`
}
