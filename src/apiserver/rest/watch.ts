/** Handles watch requests. */
import { StatusError } from '../../api/status.js'
import { CacheStoppedError } from '../cacher/cacher.js'
import type { Watcher } from '../cacher/watcher.js'
import { isTrue } from '../request-info.js'
import type { RestDeps, RestRequest } from './context.js'
import { watchForm } from './watch-forms.js'
import { contentTypes } from './encode.js'
import { type Encoding, negotiate } from './negotiation.js'
import { assertWatchOptions, impliesInitialEvents } from './list-options.js'
import { filterOf, revisionOf, selectorsOf, wholeNumber, withShardOf } from './read.js'
import { withWarnings } from './warnings.js'
import { isFromKubernetes } from '../control-plane-users.js'

/** How long a watch waits for a future resourceVersion before it fails. */
const futureWaitMs = 10_000

export async function watchObjects(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served, request, responder, warnings } = rest
  const { cacher } = served.stored
  const { query } = request
  const accepted = negotiate(request.credentials.header('accept'), { custom: served.info.typeId === 'custom', watch: true })
  const selectors = selectorsOf(query)
  const initialEvents = query.has('sendInitialEvents') ? isTrue(query.get('sendInitialEvents')) : impliesInitialEvents(query) || undefined
  const bookmarks = isTrue(query.get('allowWatchBookmarks'))
  assertWatchOptions(query)
  const filter = withShardOf(query, filterOf(served, rest, selectors))
  const asked = revisionOf(rest)
  if (asked === undefined && (initialEvents !== undefined || !query.has('resourceVersion'))) await cacher.fresh()
  else await cacher.ready(asked || undefined)
  const seconds = wholeNumber(query, 'timeoutSeconds') || deps.watchSecondsMin * (1 + deps.random.next())
  const form = watchForm(served, accepted, request, () => deps.clock.now())
  const sink = responder.stream(
    200,
    withWarnings({ 'content-type': contentType(accepted.encoding), 'cache-control': 'no-cache, private' }, warnings),
  )
  // A negative timeout ends the watch immediately.
  if (seconds < 0) return sink.end()
  let isOver = false
  let watcher: Watcher | undefined
  const clock = isFromKubernetes(rest.user, request) ? deps.routineClock : deps.clock
  const cancel = clock.timer(seconds * 1000, () => {
    isOver = true
    if (watcher) watcher.end()
    else sink.end()
  })
  sink.onClose(() => {
    isOver = true
    cancel()
  })
  try {
    if (asked !== undefined && asked > cacher.revision) {
      cacher.assertNotLost(asked)
      await cacher.reach(asked, futureWaitMs)
    }
    if (isOver) return
    watcher = cacher.watch({ sink, filter, form, bookmarks }, startOf(asked, initialEvents, bookmarks) ?? { from: cacher.revision })
  } catch (error) {
    if (!(error instanceof StatusError)) throw error
    // Like the open watches of a stopped cache, this one ends so that its client resumes.
    if (error instanceof CacheStoppedError) return sink.end()
    // The response has started, so report the error as an event.
    sink.write(form.error(error.status))
    sink.end()
  }
}

/**
 * Decides where a watch starts (KEP-3157). Initial events are sent if sendInitialEvents is true, or if it is unset and there is no specific
 * resourceVersion. Returns undefined to start at the current revision without them.
 */
function startOf(asked = 0, initialEvents: boolean | undefined, bookmarks: boolean): { from?: number; initialEnd?: boolean } | undefined {
  if (initialEvents) return { initialEnd: bookmarks }
  if (asked > 0) return { from: asked }
  return initialEvents === undefined ? {} : undefined
}

function contentType(encoding: Encoding): string {
  return encoding === 'json' ? contentTypes.json : `${contentTypes[encoding]};stream=watch`
}
