/**
 * Handles get and list. `resourceVersion` has upstream's semantics:
 * - Unset requests a consistent read.
 * - "0" accepts any cached state.
 * - N requests a state not older than N, or exactly N with resourceVersionMatch=Exact.
 *
 * Later pages of a list have the revision of the first. They come from the store only if the cache no longer has the events since then.
 */
import { badRequest, invalid, notFound, unexplained } from '../../api/status.js'
import { apiVersionOf } from '../../api/object.js'
import { type FieldRequirement, parseFieldSelector } from '../../api/selectors/field.js'
import { parseLabelSelector, type Selector } from '../../api/selectors/label.js'
import { parseShardSelector } from '../../api/selectors/shard.js'
import { compileFilter, type Filter, withinShard } from '../cacher/filter.js'
import { jsonHeaders } from '../handler.js'
import { objectKey, type ServedResource } from '../registry/resource.js'
import { parseResourceVersion } from '../registry/revision.js'
import type { RestDeps, RestRequest } from './context.js'
import { formsOf, renderList, renderObject, writeResponder } from './forms.js'
import { negotiate } from './negotiation.js'
import { parseToken } from './continue-token.js'
import { listMetadata, type Page } from './page.js'
import { pageOfCells, pastPage } from './past-pages.js'
import { assertListOptions } from './list-options.js'
import { selectedFields } from './selected-fields.js'
import { listChunks } from './respond.js'
import { sharedList, shareList } from './shared-lists.js'
import { withWarnings } from './warnings.js'

/** Parses the resourceVersion parameter, and returns undefined if it is unset. As upstream, each verb has its own error for an invalid value. */
export function revisionOf({ served, info, request }: RestRequest): number | undefined {
  const text = request.query.get('resourceVersion')
  if (text === null || text === '') return undefined
  const revision = parseResourceVersion(text)
  if (typeof revision === 'number') return revision
  if (info.verb === 'get') {
    const error = { path: 'resourceVersion', reason: 'FieldValueInvalid', value: text, detail: revision } as const
    throw invalid({ group: served.info.group, kind: served.info.resource }, info.name, [error])
  }
  const why = `resourceVersion: Invalid value: ${JSON.stringify(text)}: ${revision}`
  throw info.verb === 'watch' ? unexplained(500, why) : badRequest(`invalid resource version: ${why}`)
}

export async function getObject(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served, info, request, responder, warnings } = rest
  const { cacher } = served.stored
  const accepted = negotiate(request.credentials.header('accept'), formsOf(rest))
  const asked = revisionOf(rest)
  // One object that a webhook cannot convert stops the watch cache. The other objects must stay readable.
  if (asked === undefined && served.stored.webhook) {
    const object = await deps.objects.read({ served, namespace: info.namespace, name: info.name }, true)
    if (!object) throw notFound(served.info, info.name)
    return writeResponder(rest, deps)(200, { object })
  }
  if (asked === undefined) await cacher.fresh()
  else if (asked === 0) await cacher.ready()
  else await cacher.reach(asked)
  const cell = cacher.get(objectKey(served.info, info.namespace, info.name))
  if (!cell) throw notFound(served.info, info.name)
  return renderObject({ served, cell, accepted, request, responder, nowMs: deps.clock.now(), warnings }, deps)
}

/** Parses the selectors. Syntax errors are reported before other option errors, and unsupported fields after them. */
export function selectorsOf(query: URLSearchParams): Selectors {
  return { labels: parseLabelSelector(query.get('labelSelector') ?? ''), fields: parseFieldSelector(query.get('fieldSelector') ?? '') }
}

interface Selectors {
  readonly labels: Selector
  readonly fields: readonly FieldRequirement[]
}

/** The filter of a list, watch or collection request. */
export function filterOf(served: ServedResource, { info }: Pick<RestRequest, 'info'>, { labels, fields }: Selectors): Filter {
  // The deprecated /watch/ paths can name one object.
  const one = info.name === '' ? [] : [{ field: 'metadata.name', value: info.name, equal: true }]
  return compileFilter(served.stored.cacher.layout, {
    namespace: served.info.namespaced ? info.namespace : '',
    labels,
    fields: [...selectedFields(served, fields), ...one],
  })
}

/** Narrows a filter to the request's shard, if it names one. */
export function withShardOf(query: URLSearchParams, filter: Filter): Filter {
  const selector = query.get('shardSelector')
  return selector ? withinShard(filter, parseShardSelector(selector)) : filter
}

export async function listObjects(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served, request, responder, warnings } = rest
  const accepted = negotiate(request.credentials.header('accept'), { custom: served.info.typeId === 'custom', list: true })
  const page = await pageOf(rest)
  const key = keyOf(rest, page)
  if (accepted.as !== 'object' || accepted.encoding !== 'json' || served.conversion) {
    return renderList({ served, page, accepted, request, responder, nowMs: deps.clock.now(), warnings, key }, deps)
  }
  const chunks = sharedList(served, key) ?? shareList(served, key, await chunksOf(served, page, deps))
  responder.respond(200, withWarnings(jsonHeaders, warnings), chunks)
}

/** Lists with the same key have the same objects. */
function keyOf({ info, request }: RestRequest, { revision, cells, next = '' }: Page): string {
  const asked = ['labelSelector', 'fieldSelector', 'shardSelector', 'continue'].map((name) => request.query.get(name) ?? '')
  return [revision, cells.length, next, info.namespace, ...asked].join('\0')
}

function chunksOf(served: ServedResource, page: Page, deps: RestDeps): Promise<Uint8Array[]> {
  const { listKind } = served.info
  const metadata = JSON.stringify(listMetadata(page, served.info.typeId === 'custom'))
  const listHead = `{"kind":${JSON.stringify(listKind)},"apiVersion":${JSON.stringify(apiVersionOf(served.info))},"metadata":${metadata},"items":[`
  return listChunks(
    { layout: served.stored.cacher.layout, listHead, cells: page.cells, itemsHaveKind: served.info.typeId === 'custom' },
    deps,
  )
}

/** Returns the objects that a list or deletecollection request selects. */
export async function pageOf(rest: RestRequest): Promise<Page> {
  const { query } = rest.request
  const wanted = wholeNumber(query, 'limit')
  const limit = wanted > 0 ? wanted : Number.POSITIVE_INFINITY
  wholeNumber(query, 'timeoutSeconds')
  const selectors = selectorsOf(query)
  assertListOptions(query)
  const filter = withShardOf(query, filterOf(rest.served, rest, selectors))
  const page = await readPage(rest, filter, limit, namesOne(rest, selectors))
  return filter.shard ? { ...page, shard: filter.shard } : page
}

/** `isOne` is true if the request selects one name. */
async function readPage(rest: RestRequest, filter: Filter, limit: number, isOne: boolean): Promise<Page> {
  const { served } = rest
  const { query } = rest.request
  const { cacher } = served.stored
  const token = query.get('continue')
  // The limit is ignored with resourceVersion "0".
  const pageLimit = query.get('resourceVersion') === '0' ? Number.POSITIVE_INFINITY : limit
  if (token) return pastPage(served, filter, pageLimit, parseToken(token, query.get('resourceVersion')))
  const asked = revisionOf(rest)
  const match = query.get('resourceVersionMatch') ?? ''
  // A limit with a specific resourceVersion implies Exact, as it did before resourceVersionMatch existed.
  const isExact = match === 'Exact' || (match === '' && asked !== undefined && asked > 0 && Number.isFinite(limit))
  if (isExact) {
    const page = await pastPage(served, filter, limit, { revision: asked as number, after: '' })
    return isOne ? { cells: page.cells, revision: page.revision } : page
  }
  if (asked === undefined) await cacher.fresh()
  else if (asked === 0) await cacher.ready()
  else await cacher.reach(asked)
  // With resourceVersion "0", the whole list comes from the cache regardless of the limit.
  const found = cacher.page({ filter, after: '', limit: asked === 0 || isOne ? Number.POSITIVE_INFINITY : limit })
  return pageOfCells(found, filter, cacher.revision)
}

const namesOne = ({ served, info }: RestRequest, { fields }: Selectors) =>
  (info.namespace !== '' || !served.info.namespaced) && fields.some(({ field, equal }) => equal && field === 'metadata.name')

/** Parses an integer query parameter, which defaults to 0. Throws BadRequest if it is invalid. */
export function wholeNumber(query: URLSearchParams, name: string): number {
  const text = query.get(name)
  if (text === null) return 0
  const isNumber = /^[-+]?\d+$/.test(text)
  const value = isNumber ? Number(text) : Number.NaN
  if (isNumber && Math.abs(value) < 2 ** 63) return value
  throw badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: ${isNumber ? 'value out of range' : 'invalid syntax'}`)
}
