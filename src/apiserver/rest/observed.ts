/** Serves get and list for resources that are computed on read, in the same formats as stored objects. */
import { notFound } from '../../api/status.js'
import { type Cell, cellOfObject, encodeForStore } from '../cacher/cell.js'
import type { ObservedResource } from '../virtual/observed-resource.js'
import type { RestDeps, RestRequest } from './context.js'
import { renderList, renderObject } from './forms.js'
import { negotiate } from './negotiation.js'
import { noRevision } from './page.js'
import { filterOf, selectorsOf } from './read.js'

export async function readObserved(rest: RestRequest, deps: RestDeps, observed: ObservedResource): Promise<void> {
  const { served, info, request, responder, warnings } = rest
  const isList = info.verb === 'list'
  const accepted = negotiate(request.credentials.header('accept'), { custom: false, list: isList })
  const rendering = { served, accepted, request, responder, nowMs: deps.clock.now(), warnings }
  const cellFrom = async (name: string): Promise<Cell> => {
    const object = await observed.get(name)?.()
    // Upstream uses the singular name in this error.
    if (!object) throw notFound({ group: served.info.group, resource: served.info.singular }, name)
    return cellOfObject(served.stored.cacher.layout, name, encodeForStore(object), noRevision, object)
  }
  if (!isList) return renderObject({ ...rendering, cell: await cellFrom(info.name) }, deps)
  const { matches = () => true } = filterOf(served, rest, selectorsOf(rest.request.query))
  const cells = await Promise.all([...observed.keys()].sort().map(cellFrom))
  return renderList({ ...rendering, page: { cells: cells.filter(matches), revision: noRevision } }, deps)
}
