/**
 * The requests that the page can make. Their arguments are in the query string, so the server never reads a request body. None waits for
 * an action or a change, because all tabs of a browser share six connections to the server.
 */
import { QuorateError } from '../../base/errors.js'
import { detailsOf } from '../inspect/details.js'
import { eventsOf, logsOf } from '../inspect/events-and-logs.js'
import type { LiveCluster } from '../live-cluster.js'
import { controlVerbs, drillVerbs, type Subject } from '../model.js'
import { ChangeLog } from './updates.js'

type Route = (query: URLSearchParams) => unknown

/** Returns the handlers by method and path. */
export function routesOf(cluster: LiveCluster): ReadonlyMap<string, Route> {
  const { local } = cluster.source
  const changes = new ChangeLog()
  return new Map<string, Route>([
    ['GET api/updates', (query) => changes.since(Number(query.get('since')) || 0, cluster.watch())],
    ['GET api/details', (query) => detailsOf(subjectIn(query), cluster.picture)],
    ['GET api/events', (query) => eventsOf(subjectIn(query), cluster.picture)],
    ['GET api/logs', (query) => logsOf(subjectIn(query), query.get('container') ?? '', cluster.picture, local?.cluster)],
    ['GET api/drills', () => onlyLocal(local).drills.choices()],
    ['POST api/doctor', () => cluster.doctor.request()],
    ['POST api/rehearse', (query) => cluster.rehearsals.start(subjectIn(query))],
    ['POST api/cancel-rehearsal', () => cluster.rehearsals.cancel()],
    ['POST api/control', (query) => onlyLocal(cluster.controls).start(verbIn(query, controlVerbs), subjectIn(query))],
    ['POST api/drill', (query) => onlyLocal(cluster.drills).start(verbIn(query, drillVerbs), query.get('id') || undefined)],
  ])
}

function onlyLocal<T>(part: T | undefined): T {
  if (part) return part
  throw new QuorateError('NotSupported', 'the dashboard is read-only on a cluster that `quorate up` did not create')
}

function subjectIn(query: URLSearchParams): Subject {
  return { kind: query.get('kind') ?? '', namespace: query.get('namespace') ?? '', name: query.get('name') ?? '' }
}

function verbIn<Verb extends string>(query: URLSearchParams, verbs: readonly Verb[]): Verb {
  const verb = verbs.find((each) => each === query.get('verb'))
  if (verb) return verb
  throw new QuorateError('BadUsage', `the verb must be one of ${verbs.join(', ')}`)
}
