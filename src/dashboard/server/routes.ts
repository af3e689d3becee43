/** The requests that the page can make. Their arguments are in the query string, so the server never reads a request body. */
import { QuorateError } from '../../base/errors.js'
import { detailsOf } from '../inspect/details.js'
import { eventsOf, logsOf } from '../inspect/events-and-logs.js'
import { Rehearsals } from '../inspect/rehearsals.js'
import type { LiveCluster } from '../live-cluster.js'
import { controlVerbs, drillVerbs, type Subject } from '../model.js'
import type { LocalSource } from '../source.js'

/** `signal` aborts when the page no longer waits for the response. */
type Route = (query: URLSearchParams, signal: AbortSignal) => unknown

/** Returns the handlers by method and path. */
export function routesOf(cluster: LiveCluster): ReadonlyMap<string, Route> {
  const { local } = cluster.source
  const rehearsals = new Rehearsals(cluster.source)
  const writable = (): LocalSource => {
    if (local) return local
    throw new QuorateError('NotSupported', 'the dashboard is read-only on a cluster that `quorate up` did not create')
  }
  return new Map<string, Route>([
    ['GET api/details', (query) => detailsOf(subjectIn(query), cluster.picture)],
    ['GET api/events', (query) => eventsOf(subjectIn(query), cluster.picture)],
    ['GET api/logs', (query) => logsOf(subjectIn(query), query.get('container') ?? '', cluster.picture, local?.cluster)],
    ['GET api/drills', () => writable().drills.choices()],
    ['POST api/doctor', () => cluster.doctor.request()],
    ['POST api/rehearse', (query, signal) => rehearsals.run(subjectIn(query), signal)],
    ['POST api/control', (query) => writable().control(verbIn(query, controlVerbs), subjectIn(query))],
    ['POST api/drill', (query) => writable().drills.act(verbIn(query, drillVerbs), query.get('id') || undefined)],
  ])
}

function subjectIn(query: URLSearchParams): Subject {
  return { kind: query.get('kind') ?? '', namespace: query.get('namespace') ?? '', name: query.get('name') ?? '' }
}

function verbIn<Verb extends string>(query: URLSearchParams, verbs: readonly Verb[]): Verb {
  const verb = verbs.find((each) => each === query.get('verb'))
  if (verb) return verb
  throw new QuorateError('BadUsage', `the verb must be one of ${verbs.join(', ')}`)
}
