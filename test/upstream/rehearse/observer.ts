/** Watches the pods of a real cluster. If the watch fails, every wait throws, because a missed event could hide an interruption. */
import { resolve } from 'node:path'
import type { Pod } from '../../../src/api/types/core-v1.js'
import { silentLogger } from '../../../src/base/logger.js'
import { pollUntil } from '../../../src/base/poll.js'
import { realRandom } from '../../../src/base/random.js'
import { realClock } from '../../../src/base/real-clock.js'
import type { Client } from '../../../src/client/client.js'
import { connectKubeconfig } from '../../../src/client/kubeconfig/connect.js'
import { resources } from '../../../src/client/resources.js'
import { PodHistory } from './history.js'

export const clock = realClock()
const unreachable = 'node.kubernetes.io/unreachable'

function awaitsEviction({ metadata, spec }: Pod): boolean {
  return (
    !metadata.deletionTimestamp &&
    (spec?.tolerations ?? []).some(({ key, tolerationSeconds }) => key === unreachable && tolerationSeconds !== undefined)
  )
}

export class Observer {
  readonly history = new PodHistory()
  readonly client: Client
  readonly #stop = new AbortController()

  constructor(kubeconfig: string) {
    const deps = { clock, random: realRandom(), logger: silentLogger, resolvePath: resolve }
    this.client = connectKubeconfig(kubeconfig, deps, { userAgent: 'observer' })
    this.#watch().catch((error: unknown) => this.#stop.abort(error))
  }

  async until(description: string, condition: () => boolean | Promise<boolean>, intervalMs = 250): Promise<void> {
    this.#stop.signal.throwIfAborted()
    if (!(await pollUntil({ clock, timeoutMs: 900_000, intervalMs, signal: this.#stop.signal }, condition)))
      throw new Error(`timed out waiting until ${description}`)
  }

  async untilReady(workloads: readonly string[]): Promise<void> {
    for (const workload of workloads) await this.until(`${workload} has a ready replica`, () => this.history.readyCount(workload) > 0)
  }

  /** Returns a function that checks whether no pod has changed for a time, counted from now at the earliest. */
  quietFor(quietMs: number): () => boolean {
    const startedAtMs = clock.monotonic()
    return () => clock.monotonic() - Math.max(startedAtMs, this.history.changedAtMs) >= quietMs
  }

  /** Waits until the control plane has evicted the pods of the lost nodes, and no pod has changed for `quietMs` after that. */
  async untilAtRest(quietMs: number, lostNodes: readonly string[] = []): Promise<void> {
    const isEvicted = (): boolean => !lostNodes.some((node) => this.history.podsOn(node).some(awaitsEviction))
    const isQuiet = this.quietFor(quietMs)
    await this.until('the cluster is at rest', () => isEvicted() && isQuiet())
  }

  close(): Promise<void> {
    this.#stop.abort()
    return this.client.close()
  }

  async #watch(): Promise<void> {
    const { signal } = this.#stop
    const pods = this.client.resource(resources.pods)
    const list = await pods.list()
    for (const pod of list.items) this.history.record('ADDED', pod, clock.monotonic())
    let { resourceVersion } = list
    while (!signal.aborted)
      for await (const { type, object } of pods.watch({ resourceVersion, allowWatchBookmarks: true, signal })) {
        resourceVersion = object.metadata.resourceVersion ?? resourceVersion
        if (type !== 'BOOKMARK') this.history.record(type, object, clock.monotonic())
      }
  }
}
