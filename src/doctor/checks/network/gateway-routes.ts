import { keyOf } from '../../../api/object.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Namespace, Service } from '../../../api/types/core-v1.js'
import type { Condition } from '../../../api/types/meta-v1.js'
import { sh } from '../../../base/shell-word.js'
import { brokenReference } from '../../../dependencies/edges.js'
import { isSettled } from '../../objects/age.js'
import type { Check } from '../../findings/check.js'
import type { Page } from '../../reads/cluster-view.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { readObject } from '../../reads/read-object.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectText } from '../../objects/subject.js'
import { andMore } from '../../objects/text.js'
import { grouped } from '../../objects/workloads.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { named } from '../../objects/lookups.js'
import {
  conditionText,
  currentConditions,
  type Gateway,
  gatewayGroup,
  gatewayObjects,
  type Listener,
  missingGrant,
  type Reference,
  type Route,
  routesOf,
  serviceBackendsOf,
  type ServiceReference,
} from '../../resources/gateway-api.js'
import { similarServiceText } from './meant-host.js'
import { portNumbers } from './services.js'

/** Finds routes that carry no traffic. It compares the objects itself, because no controller reports on a route whose Gateway is missing. */
export const gatewayRoutes: Check = {
  id: 'gateway-routes',
  area: 'network',
  title: 'Gateway API routes that cannot attach to their Gateway or use their backends',
  explanation: {
    reads: 'Routes, Gateways, ReferenceGrants, Services and namespaces.',
    manually: "Read the route's Accepted and ResolvedRefs conditions. Compare its parentRefs with the Gateway's listeners.",
    commands: ['kubectl describe httproute NAME -n NAMESPACE', 'kubectl describe gateways -A'],
  },
  async run(cluster) {
    // Without this request, a user with few permissions would see an API that is not installed listed as not checked.
    if ((await cluster.text(`/apis/${gatewayGroup}`)).status === 404) return []
    const routes = (await routesOf(cluster.list)).filter((route) => isSettled(cluster, route))
    const broken = await Promise.all(routes.map(async (route) => (await problemsOf(cluster, route)).map((each) => ({ ...each, route }))))
    return grouped(broken.flat(), ({ route, why }) => `${route.subject.namespace} ${why}`).map((group) => {
      const [{ route, why, ...advice }] = group
      const about = [...new Set(group.map((each) => each.route.subject))]
      const evidence = [`hostnames: ${route.spec?.hostnames?.join(', ') || 'any'}`, ...failedConditions(route).map(conditionText)]
      return { cause: `${subjectText(route.subject)}${andMore(about)} ${why}`, about, evidence, ...advice }
    })
  },
}

/** Each `why` continues a sentence that starts with the route's name. */
async function problemsOf(cluster: Snapshot, route: Route): Promise<readonly Conclusion[]> {
  const gateways = await gatewayObjects<Gateway>(cluster.list, 'gateways')
  const parents = route.spec?.parentRefs ?? []
  // Skip the routes of a service mesh, which have a Service as their parent and need no ReferenceGrant.
  const backends = parents.some(({ kind }) => kind !== 'Service') ? serviceBackendsOf(route) : []
  const problems = [
    ...parents.map((parent) => parentProblem(cluster, route, parent, gateways)),
    ...(await Promise.all(backends.map((backend) => backendProblem(cluster, route, backend)))),
  ].flatMap((problem) => problem ?? [])
  const [failed] = failedConditions(route)
  if (problems.length > 0 || !failed) return problems
  return [
    {
      why: `cannot be served: the Gateway controller reports ${failed.type}=False (${failed.reason})`,
      remedy: "Correct what the condition's message names.",
      commands: [kubectlOn('describe', route.subject)],
      because: parents.map(({ namespace = route.subject.namespace, name = '' }) => ({ kind: 'Gateway', namespace, name })),
    },
  ]
}

/** Skips the status of a former parent, which a controller may leave behind. */
function failedConditions(route: Route): readonly Condition[] {
  const isCurrent = (parent: Reference | undefined) =>
    route.spec?.parentRefs?.some(({ name, sectionName }) => name === parent?.name && sectionName === parent?.sectionName)
  return (route.status?.parents ?? [])
    .flatMap((parent) => (isCurrent(parent.parentRef) ? currentConditions(route, parent) : []))
    .filter(({ type, status }) => status === 'False' && (type === 'Accepted' || type === 'ResolvedRefs'))
}

async function backendProblem(cluster: Snapshot, { subject }: Route, backend: ServiceReference): Promise<Conclusion | undefined> {
  const { namespace, name, port } = backend
  const commands = [kubectlOn('edit', subject)]
  const broken = brokenReference({ service: await findService(cluster, backend), port })
  if (broken?.rule === 'exists') {
    const why = `cannot route to ${subjectText(backend)}: it does not exist${similarServiceText(cluster, namespace, name)}`
    return { why, remedy: 'Create the Service, or correct backendRefs.', commands }
  }
  const grant = await missingGrant(cluster.list, subject, backend)
  if (grant) return { ...grant, why: `cannot route to ${subjectText(backend)}: ${grant.why}` }
  if (broken?.rule !== 'port') return undefined
  const why = `cannot route to port ${port} of ${subjectText(backend)}: it exposes ${portNumbers(broken.ports) || 'no ports'}`
  return { why, remedy: "In backendRefs, use the Service's port, not its targetPort.", commands }
}

/** Confirms a miss with one request for the namespace, because a user may be able to list Services only in some namespaces. */
async function findService(cluster: Snapshot, { namespace, name }: Subject): Promise<Service | undefined> {
  const listed = named(cluster.known.services, name, namespace)
  if (listed) return listed
  const list = await readObject<Partial<Page<Service>>>(cluster, `/api/v1/namespaces/${encodeURIComponent(namespace)}/services`)
  return list?.items?.find(({ metadata }) => metadata.name === name)
}

/** Returns why the route cannot attach to the parent, or undefined if it can or the parent is not a Gateway. */
function parentProblem(cluster: Snapshot, route: Route, parent: Reference, gateways: readonly Gateway[]): Conclusion | undefined {
  const { subject } = route
  const { group = gatewayGroup, kind = 'Gateway', namespace = subject.namespace, name, sectionName, port } = parent
  if (group !== gatewayGroup || kind !== 'Gateway') return undefined
  const problem = (why: string, remedy: string, command = kubectlOn('edit', subject)) => ({
    why: `cannot attach to Gateway ${namespace}/${name}: ${why}`,
    remedy,
    commands: [command],
  })
  const editGateway = sh`kubectl edit gateways.gateway.networking.k8s.io ${name} -n ${namespace}`

  const namesakes = gateways.filter(({ metadata }) => metadata.name === name)
  if (!namesakes[0]) return problem('it does not exist', 'Create the Gateway, or correct parentRefs.')
  const gateway = namesakes.find(({ metadata }) => metadata.namespace === namespace)
  if (!gateway) return problem(`it does not exist, but Gateway ${keyOf(namesakes[0])} does`, 'Set the namespace in parentRefs.')

  const all = gateway.spec?.listeners ?? []
  const chosen = all.filter((each) => (sectionName ?? each.name) === each.name && (port ?? each.port) === each.port)
  if (chosen.length === 0) {
    const wanted = `${sectionName ? ` named ${sectionName}` : ''}${port ? ` on port ${port}` : ''}`
    const known = all.map((each) => `${each.name} (${each.port})`).join(', ')
    return problem(`it has no listener${wanted}, only ${known}`, 'Correct sectionName or port in parentRefs.')
  }
  const ofKind = chosen.filter((listener) => allowsKind(listener, subject.kind))
  if (ofKind.length === 0) {
    const why = `the protocol or allowedRoutes.kinds of listener ${chosen.map((each) => each.name).join(', ')} excludes ${subject.kind}s`
    return problem(why, 'Add a listener for this kind of route.', editGateway)
  }
  // The listeners for the route's hostnames are the ones whose allowedRoutes matter.
  const hostnames = route.spec?.hostnames ?? []
  const ofHost = ofKind.filter(({ hostname }) => !hostname || hostnames.length === 0 || hostnames.some((each) => overlap(each, hostname)))
  if (ofHost.length === 0) {
    const why = `no listener has a hostname that matches ${hostnames.join(', ')}, only ${ofKind.map(({ hostname }) => hostname).join(', ')}`
    return problem(why, "Correct the route's hostnames, or add a listener for them.")
  }
  const home = named(cluster.known.namespaces, subject.namespace)
  const limits = ofHost.map((listener) => namespaceLimit(listener, namespace === subject.namespace, home))
  if (limits.includes(undefined)) return undefined
  const why = `listener ${ofHost[0]?.name} allows only routes from ${limits[0]}`
  return problem(why, "Allow the route's namespace in the listener's allowedRoutes.namespaces.", editGateway)
}

const kindsByProtocol: ReadonlyMap<string, readonly string[]> = new Map([
  ['HTTP', ['HTTPRoute', 'GRPCRoute']],
  ['HTTPS', ['HTTPRoute', 'GRPCRoute']],
  ['TLS', ['TLSRoute', 'TCPRoute']],
  ['TCP', ['TCPRoute']],
  ['UDP', ['UDPRoute']],
])

/** Returns whether a listener accepts this kind of route. An implementation's own protocols may carry any kind. */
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
