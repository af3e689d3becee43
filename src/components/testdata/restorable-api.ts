/** An API server whose store can be set back to an earlier revision, as restoring an etcd snapshot does. */
import type { VirtualClock } from '../../base/virtual-clock.js'
import type { Client } from '../../client/client.js'
import { restClient } from '../../client/rest-client.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { FaultyTransport } from '../../client/testdata/faulty-transport.js'
import type { Engine } from '../../storage/engine/engine.js'
import { openMemoryStore } from '../../storage/memory/memory.js'

/**
 * The revision after a restore. With 'reused', other writes have passed the old revision by the time that the components reconnect, so a
 * watch can resume from it.
 */
export type RestoredRevision = 'lower' | 'reused' | 'bumped'

export class RestorableApi {
  /** The components' connection, which is down during a restore. */
  readonly wire: FaultyTransport
  readonly #clock: VirtualClock
  #store: Engine
  #api: TestApiServer

  private constructor(clock: VirtualClock, store: Engine, api: TestApiServer) {
    this.#clock = clock
    this.#store = store
    this.#api = api
    this.wire = new FaultyTransport({
      request: (request) => this.#api.transport.request(request),
      stream: (request) => this.#api.transport.stream(request),
      close: () => Promise.resolve(),
    })
  }

  static async start(clock: VirtualClock): Promise<RestorableApi> {
    const store = openMemoryStore({ clock })
    return new RestorableApi(clock, store, await testApiServer(clock, { store }))
  }

  /** Returns a client that does not depend on `wire`. It is valid until the next restore. */
  get client(): Client {
    return restClient(this.#api.transport)
  }

  snapshot(): number {
    return this.#store.durableRevision
  }

  async restore(snapshot: number, revision: RestoredRevision): Promise<void> {
    const clock = this.#clock
    const old = this.#store
    const store = openMemoryStore({ clock })
    const padTo = async (wanted: number): Promise<void> => {
      while (store.durableRevision < wanted) await store.commit({ key: 'padding', expect: 'any', value: Uint8Array.of(0) })
    }
    for await (const { events } of old.watch('', { from: 1, signal: new AbortController().signal })) {
      for (const event of events.filter((each) => each.revision <= snapshot))
        await store.commit({ key: event.key, expect: 'any', value: event.type === 'put' ? event.value : undefined })
      if (store.durableRevision >= snapshot) break
    }
    if (revision !== 'lower') await padTo(old.durableRevision + 100)
    if (revision === 'bumped') await store.compact(store.durableRevision)
    this.wire.down = true
    this.wire.cut()
    await this.#api.server.stop({ crash: true })
    await clock.advance(1_000)
    this.#store = store
    this.#api = await testApiServer(clock, { store })
    this.wire.down = false
  }

  stop(): Promise<void> {
    return this.#api.stop()
  }
}
