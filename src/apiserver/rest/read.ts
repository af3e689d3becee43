/**
 * Handles get and list. `resourceVersion` has upstream's semantics:
 * - Unset requests a consistent read.
 * - "0" accepts any cached state.
 * - N requests a state not older than N, or exactly N with resourceVersionMatch=Exact.
 *
 * Later pages of a list are read from the store at the revision of the first page.
 */
import { badRequest, expired, invalid, notFound, StatusError, unexplained } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import { apiVersionOf } from '../../api/object.js'
import { type FieldRequirement, parseFieldSelector } from '../../api/selectors/field.js'
import { parseLabelSelector, type Selector } from '../../api/selectors/label.js'
import { parseShardSelector } from '../../api/selectors/shard.js'
import { CompactedError, FutureRevisionError } from '../../storage/store.js'
import { type Cell, cellOf } from '../cacher/cell.js'
import { tooLargeRevision } from '../cacher/cacher.js'
import { compileFilter, type Filter, withinShard } from '../cacher/filter.js'
import { jsonHeaders } from '../handler.js'
import { objectKey, type ServedResource } from '../registry/resource.js'
import { parseResourceVersion } from '../registry/revision.js'
import type { RestDeps, RestRequest } from './context.js'
import { formsOf, renderList, renderObject, writeResponder } from './forms.js'
import { negotiate } from './negotiation.js'
import { listMetadata, type Page } from './page.js'
import { assertListOptions } from './list-options.js'
import { selectedFields } from './selected-fields.js'
import { listChunks, respondStored } from './respond.js'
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
  if (accepted.as === 'object' && accepted.encoding === 'json' && !served.conversion) return respondStored(rest, 200, cell.bytes)
  renderObject({ served, cell, accepted, request, responder, nowMs: deps.clock.now(), warnings })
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
  if (token) return storedPage(served, filter, pageLimit, parseToken(token, query.get('resourceVersion')))
  const asked = revisionOf(rest)
  const match = query.get('resourceVersionMatch') ?? ''
  // A limit with a specific resourceVersion implies Exact, as it did before resourceVersionMatch existed.
  const isExact = match === 'Exact' || (match === '' && asked !== undefined && asked > 0 && Number.isFinite(limit))
  if (isExact) {
    const page = await storedPage(served, filter, limit, { revision: asked as number, after: '' })
    return isOne ? { cells: page.cells, revision: page.revision } : page
  }
  if (asked === undefined) await cacher.fresh()
  else if (asked === 0) await cacher.ready()
  else await cacher.reach(asked)
  // Take a snapshot, so that concurrent writes cannot change the response.
  const all = cacher.list(filter).slice()
  // With resourceVersion "0", the whole list comes from the cache regardless of the limit.
  const last = asked === 0 ? undefined : all[limit - 1]
  // Send a continue token if any object follows, even one that may not match. A list that selects one name needs none.
  if (!last || isOne || !cacher.hasMoreAfter(filter, last)) return { cells: all, revision: cacher.revision }
  const cells = all.slice(0, limit)
  const next = makeToken(cacher.revision, last.key)
  // remainingItemCount is set only for a list without selectors.
  return { cells, revision: cacher.revision, next, ...(filter.matches ? {} : { remaining: all.length - limit }) }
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

interface Position {
  /** Is undefined to continue at the latest revision. */
  readonly revision: number | undefined
  readonly after: string
}

/** Reads one filtered page from the store at a revision. */
async function storedPage(served: ServedResource, filter: Filter, limit: number, { revision: asked, after }: Position): Promise<Page> {
  let revision = asked
  const { prefix, cacher, store } = served.stored
  const base = prefix + filter.prefix
  const cells: Cell[] = []
  let from = after === '' ? undefined : prefix + after
  try {
    for (;;) {
      const wanted = Number.isFinite(limit) ? { limit: filter.matches ? Math.max(limit, 500) : limit - cells.length } : {}
      const found = await store.range(base, {
        ...(revision === undefined ? {} : { at: revision }),
        ...(from ? { after: from } : {}),
        ...wanted,
      })
      const at = (revision ??= found.revision)
      for (const [index, entry] of found.entries.entries()) {
        const cell = cellOf(cacher.layout, entry.key.slice(prefix.length), entry.value, entry.revision)
        from = entry.key
        if (filter.matches && !filter.matches(cell)) continue
        cells.push(cell)
        const left = found.count - index - 1
        if (cells.length >= limit)
          return {
            cells,
            revision: at,
            ...(left > 0 ? { next: makeToken(at, cell.key), ...(filter.matches ? {} : { remaining: left }) } : {}),
          }
      }
      if (!found.more) return { cells, revision: at }
    }
  } catch (error) {
    if (error instanceof CompactedError)
      throw after === '' ? expired(`The resourceVersion for the provided list is too old.`) : expiredToken(after)
    if (error instanceof FutureRevisionError) throw tooLargeRevision(asked ?? 0, error.currentRevision)
    throw error
  }
}

/** The revision in a continue token that means "the latest". */
const presentState = -1

/** Returns the 410 error for a compacted continue token. It includes a new token for clients that accept an inconsistent list. */
function expiredToken(after: string): StatusError {
  const { status } = expired(
    'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.',
  )
  return new StatusError({ ...status, metadata: { continue: makeToken(presentState, after) } })
}

const tokenVersion = 'meta.k8s.io/v1'

function makeToken(revision: number, after: string): string {
  return btoa(String.fromCharCode(...new TextEncoder().encode(JSON.stringify({ v: tokenVersion, rv: revision, start: after }))))
    .replace(/\+/g, '-')
    .replace(/\//g, '_')
    .replace(/=+$/, '')
}

function parseToken(token: string, asked: string | null): Position {
  if (asked !== null && asked !== '' && asked !== '0') throw badRequest('specifying resource version is not allowed when using continue')
  const invalidToken = (why: string) => badRequest(`invalid continue token: continue key is not valid: ${why}`)
  let value: { v?: unknown; rv?: unknown; start?: unknown }
  try {
    const bytes = Uint8Array.from(atob(token.replace(/-/g, '+').replace(/_/g, '/')), (char) => char.charCodeAt(0))
    value = (JSON.parse(new TextDecoder().decode(bytes)) ?? {}) as typeof value
  } catch (error) {
    throw invalidToken(messageOf(error))
  }
  const { v = '', rv = 0, start = '' } = value
  if (v !== tokenVersion) throw invalidToken(`server does not recognize this encoded version ${String(v)}`)
  if (typeof rv !== 'number' || !Number.isSafeInteger(rv) || rv === 0)
    throw invalidToken(`incorrect encoded start resourceVersion (version ${tokenVersion})`)
  if (typeof start !== 'string' || start === '') throw invalidToken(`encoded start key empty (version ${tokenVersion})`)
  // Reject path segments that could escape the resource's key prefix.
  if (start.split('/').some((part, index) => part === '.' || part === '..' || (part === '' && index > 0))) throw invalidToken(start)
  return { revision: rv === presentState ? undefined : rv, after: start }
}
