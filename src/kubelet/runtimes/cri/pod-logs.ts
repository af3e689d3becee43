import { type LogOptions, RuntimeError } from '../../runtime.js'
import { readLog } from '../native/log-reader.js'
import { FollowedLog } from './container-logs.js'
import type { ContainerEntry, PodCache } from './pod-cache.js'

/** Reads container logs. A followed log ends when its container exits or `close` is called. */
export class PodLogs {
  readonly #cache: PodCache
  readonly #followed = new Set<FollowedLog>()
  #closed = false

  constructor(cache: PodCache) {
    this.#cache = cache
  }

  /** Throws RuntimeError if the attempt does not exist. */
  read(uid: string, name: string, options: LogOptions): AsyncIterable<Uint8Array> {
    const { containers = [], name: podName = uid } = this.#cache.get(uid) ?? {}
    const attempts = containers.filter(({ view }) => view.name === name)
    const found = options.previous ? attempts.at(-2) : attempts.at(-1)
    if (found) return this.#read(uid, found, options)
    if (options.previous)
      throw new RuntimeError('NoPreviousContainer', `previous terminated container "${name}" in pod "${podName}" not found`)
    throw new RuntimeError('ContainerCreating', `container "${name}" in pod "${podName}" is waiting to start: ContainerCreating`)
  }

  async *#read(uid: string, { criId, logPath }: ContainerEntry, options: LogOptions): AsyncIterable<Uint8Array> {
    if (!options.follow) return yield* readLog(logPath, options, undefined)
    const current = () => this.#cache.get(uid)?.containers.find((known) => known.criId === criId)
    const live = new FollowedLog(logPath, () => this.#closed || current()?.view.state !== 'running')
    this.#followed.add(live)
    try {
      yield* readLog(logPath, options, live)
    } finally {
      this.#followed.delete(live)
      live.close()
    }
  }

  /** Wakes the followers, so that they check whether their container has exited. */
  wake(): void {
    for (const log of this.#followed) log.wake()
  }

  close(): void {
    this.#closed = true
    for (const log of this.#followed) log.close()
  }
}
