import { keyOf } from '../../../api/object.js'
import { resources } from '../../../client/resources.js'
import { changedAt, msSince } from '../../age.js'
import type { Check, Finding } from '../../check.js'
import { kubectlOn } from '../../kubectl.js'
import { subjectText } from '../../subject.js'
import { clipped } from '../../text.js'
import { visible } from '../../visible.js'
import { grouped } from '../../workloads.js'
import {
  type Gateway,
  gatewayGroup,
  gatewayObjects,
  type Reference,
  type Route,
  type RouteCondition,
  type RouteProblem,
  routesOf,
  serviceBackendsOf,
} from './gateway-api.js'
import { type BackendProblem, backendProblems } from './route-backends.js'
import { type Parents, parentProblem } from './route-parents.js'

/** A route is often applied shortly before its Gateway or its Services. */
const graceMs = 60_000

interface Broken extends RouteProblem {
  readonly route: Route
}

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
    const routes = (await routesOf(cluster.list)).filter(
      (route) => !route.metadata.deletionTimestamp && msSince(cluster.nowMs, changedAt(route)) > graceMs,
    )
    if (routes.length === 0) return []
    const [gateways, namespaces, backendProblem] = await Promise.all([
      gatewayObjects<Gateway>(cluster.list, 'gateways'),
      visible(cluster, resources.namespaces),
      backendProblems(cluster),
    ])
    const parents = {
      gateways: new Map(gateways.map((each) => [keyOf(each), each])),
      namespaces: new Map(namespaces.map((each) => [each.metadata.name, each])),
    }
    const broken = await Promise.all(routes.map((route) => problemsOf(route, parents, backendProblem)))
    return grouped(broken.flat(), ({ route, why }) => `${route.subject.namespace} ${why}`).map(findingOf)
  },
}

async function problemsOf(route: Route, parents: Parents, backendProblem: BackendProblem): Promise<readonly Broken[]> {
  const references = route.spec?.parentRefs ?? []
  // Routes of a service mesh have a Service as their parent, and need no ReferenceGrant.
  const backends = references.some(({ kind }) => kind !== 'Service') ? serviceBackendsOf(route) : []
  const problems = [
    ...references.map((parent) => parentProblem(route, parent, parents)),
    ...(await Promise.all(backends.map((backend) => backendProblem(route, backend)))),
  ].flatMap((problem) => problem ?? [])
  return (problems.length > 0 ? problems : reportedProblems(route)).map((problem) => ({ ...problem, route }))
}

/** Returns the failed conditions that describe the current spec. A controller may leave the status of a former parent behind. */
function failedConditions({ metadata, spec, status }: Route): readonly RouteCondition[] {
  const isCurrent = (parent: Reference | undefined) =>
    spec?.parentRefs?.some(({ name, sectionName }) => name === parent?.name && sectionName === parent?.sectionName)
  return (status?.parents ?? [])
    .filter(({ parentRef }) => isCurrent(parentRef))
    .flatMap(({ conditions }) => conditions ?? [])
    .filter((each) => each.status === 'False' && (each.type === 'Accepted' || each.type === 'ResolvedRefs'))
    .filter(({ observedGeneration = metadata.generation }) => observedGeneration === metadata.generation)
}

function reportedProblems(route: Route): readonly RouteProblem[] {
  return failedConditions(route)
    .slice(0, 1)
    .map(({ type, reason }) => ({
      why: `cannot be served: the Gateway controller reports ${type}=False (${reason})`,
      remedy: "Correct what the condition's message names.",
      commands: [kubectlOn('describe', route.subject)],
      because: (route.spec?.parentRefs ?? []).map((parent) => ({
        kind: 'Gateway',
        namespace: parent.namespace ?? route.subject.namespace,
        name: parent.name ?? '',
      })),
    }))
}

function findingOf(group: readonly [Broken, ...Broken[]]): Finding {
  const [{ route, why, remedy, commands, because = [] }] = group
  const about = [...new Set(group.map((each) => each.route.subject))]
  const conditions = failedConditions(route).map(({ type, reason, message = '' }) => clipped(`${type}=False (${reason}): ${message}`))
  return {
    cause: `${subjectText(route.subject)}${about.length > 1 ? ` and ${about.length - 1} more` : ''} ${why}`,
    about,
    because,
    evidence: [`hostnames: ${route.spec?.hostnames?.join(', ') || 'any'}`, ...new Set(conditions)],
    remedy,
    commands,
  }
}
