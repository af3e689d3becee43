/** The shared informer factory, which lists and watches each resource once for all of its users. */
import { apiVersionOf, type GroupVersionResource, type KubeObject } from '../../api/object.js'
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import { type Random, realRandom } from '../../base/random.js'
import type { Client } from '../client.js'
import type { Informer } from '../informer.js'
import { Reflector, type Selection } from './reflector.js'
import { SharedInformer } from './shared-informer.js'

export type { Selection } from './reflector.js'

export interface InformerFactoryOptions {
  readonly client: Client
  readonly clock: Clock
  readonly logger: Logger
  /** Aborting it stops the factory. */
  readonly signal?: AbortSignal
  /** The source of retry jitter. */
  readonly random?: Random
  /** Trims an object in place before it is cached. */
  readonly transform?: (object: KubeObject) => void
  /** Loads the initial state with a paged list, which every API server can compress, instead of a streaming list. */
  readonly listsInPages?: boolean
  /** Receives each error of a list or watch. The informer then retries with a back-off. */
  readonly onError?: (error: unknown) => void
  /** Called when an informer finds that the store has gone back in time. */
  readonly onRestore?: (() => void) | undefined
}

export interface InformerFactory {
  /** Returns the shared informer for a resource and selection. After `start`, a new informer starts immediately. */
  informer<T extends KubeObject>(of: GroupVersionResource, selection?: Selection): Informer<T>
  start(): void
  /** Resolves when every existing informer has synced. Rejects if the factory stops first. */
  synced(): Promise<void>
  /** Makes the informers that are backing off retry immediately. Call it when the API server is known to be back. */
  retryNow(): void
  /** Ends every watch. The caches stay readable and no longer change. */
  stop(): void
}

interface Entry {
  readonly informer: SharedInformer<KubeObject>
  readonly reflector: Reflector<KubeObject>
  readonly ending: AbortController
}

export function informerFactory({
  client,
  clock,
  logger,
  signal,
  random = realRandom(),
  transform,
  listsInPages,
  onError,
  onRestore,
}: InformerFactoryOptions): InformerFactory {
  const entries = new Map<string, Entry>()
  const ending = new AbortController()
  // Each reflector has its own signal, because Node warns of a leak when one signal has dozens of listeners.
  const stop = () => {
    ending.abort(new Error('the informers have been stopped'))
    for (const entry of entries.values()) entry.ending.abort(ending.signal.reason)
  }
  if (signal?.aborted) stop()
  else signal?.addEventListener('abort', stop, { once: true })
  let started = false

  const make = (of: GroupVersionResource, selection: Selection): Entry => {
    const informer = new SharedInformer<KubeObject>(logger, transform)
    if (onRestore) informer.addHandler({ onRelist: ({ isRestore }) => isRestore && onRestore() })
    const resource = client.resource<KubeObject>(of)
    const own = new AbortController()
    if (ending.signal.aborted) own.abort(ending.signal.reason)
    const reflector = new Reflector({ resource, selection, informer, clock, random, logger, signal: own.signal, listsInPages, onError })
    const entry = { informer, reflector, ending: own }
    if (started) void entry.reflector.run()
    return entry
  }

  return {
    informer<T extends KubeObject>(of: GroupVersionResource, selection: Selection = {}): Informer<T> {
      const { namespace = '', labelSelector = '', fieldSelector = '' } = selection
      const key = [apiVersionOf(of), of.resource, namespace, labelSelector, fieldSelector].join('\0')
      let entry = entries.get(key)
      if (!entry) entries.set(key, (entry = make(of, selection)))
      return entry.informer as unknown as Informer<T>
    },
    start() {
      if (started) return
      started = true
      for (const { reflector } of entries.values()) void reflector.run()
    },
    synced: () =>
      new Promise((resolve, reject) => {
        if (ending.signal.aborted) return reject(ending.signal.reason as Error)
        let left = entries.size
        const onStop = () => reject(ending.signal.reason as Error)
        ending.signal.addEventListener('abort', onStop, { once: true })
        const done = () => {
          if (left > 0) return
          ending.signal.removeEventListener('abort', onStop)
          resolve()
        }
        for (const { informer } of entries.values())
          informer.whenSynced(() => {
            left--
            done()
          })
        done()
      }),
    retryNow() {
      for (const { reflector } of entries.values()) reflector.retryNow()
    },
    stop() {
      signal?.removeEventListener('abort', stop)
      stop()
    },
  }
}
