/** The request matching that Ingress and the Gateway API have in common. No controller runs in a practice cluster. */
import type { DrillContext } from '../drill.js'
import { backendsOf } from '../checks.js'
import { create, createRunning, service } from '../objects.js'

export interface Route {
  readonly path: string
  readonly isExact: boolean
  /** The name of the Service, or undefined if the route does not lead to its port. */
  readonly backend: string | undefined
}

/** Returns the backend of the best match: an exact path, or else the longest prefix of whole path segments. */
export function backendFor(routes: readonly Route[], path: string): string | undefined {
  const matches = routes.filter((route) => (route.isExact ? route.path === path : `${path}/`.startsWith(route.path.replace(/\/?$/, '/'))))
  return matches.toSorted((a, b) => Number(b.isExact) - Number(a.isExact) || b.path.length - a.path.length)[0]?.backend
}

/** Creates a Deployment and a Service on port 80 for each name. */
export async function createBackends(context: DrillContext, names: readonly string[]): Promise<void> {
  for (const name of names) {
    await create(context, service(name, { app: name }, 80))
    await createRunning(context, { name, replicas: 1 })
  }
}

/** Returns whether requests for all of the paths reach a pod behind the Service. */
export async function reaches(context: DrillContext, routes: readonly Route[], paths: readonly string[], name: string): Promise<boolean> {
  return paths.every((path) => backendFor(routes, path) === name) && (await backendsOf(context, name)).length > 0
}
