import { join } from 'node:path'
import type { Cancel, Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { delayScale } from '../../../base/timeout-scale.js'
import { inNodeOrder } from '../../pods/pod-ips.js'
import type { RuntimeContainer } from '../../runtime.js'
import type { CriClient } from './api/client.js'
import { signalName } from './api/signals.js'
import type { CriContainerStatus } from './api/types.js'
import type { MainProcesses } from './main-processes.js'
import { annotation, label, podLogDirectory } from './names.js'
import { type ContainerEntry, type ListedPod, listedPods, type PodCache, type PodEntry, stateName } from './pod-cache.js'
import { terminationMessage } from './termination-message.js'

/**
 * Relists the runtime's pods into the cache every second, like upstream's generic PLEG. It fetches statuses only for sandboxes and
 * containers that changed. While nothing changes, it replaces most relists with a check that no process has exited.
 */
export interface PollerOptions {
  readonly client: CriClient
  readonly clock: Clock
  readonly logger: Logger
  readonly cache: PodCache
  /** Without it, no relist is skipped. */
  readonly processes?: MainProcesses
  readonly runtimeName: string
  readonly logsDir: string
  /** Returns the addresses for hostNetwork pods. */
  hostIps(): readonly string[]
  onChange(uid: string): void
  /** Called after each periodic relist that succeeds. */
  onPolled?(): void
  /** Records metrics for a relist. */
  readonly relisted?: (list: Promise<void>) => Promise<void>
}

/** On a slow machine, a list every second would take the CPU from the pods. */
const relistMs = (): number => 1000 * delayScale()
/** A node is idle after this many relists without a change. */
const idleAfterLists = 5
/** An idle node still relists, to find the containers that another program has created or removed. */
const skipsMax = 9

export class Poller {
  readonly #options: PollerOptions
  #cancel: Cancel = () => undefined
  #stopped = false
  /** The time of the last successful list. */
  lastSeenMs = Number.NEGATIVE_INFINITY
  #failing = false
  #unchangedLists = 0
  #skips = 0
  /** The cache's change counter at the last poll. */
  #polledAt = 0

  constructor(options: PollerOptions) {
    this.#options = options
  }

  start(): void {
    const { clock } = this.#options
    this.#cancel = clock.timer(clock.roughly(relistMs()), () => {
      void this.#poll()
        .catch(() => undefined)
        .then(() => {
          if (!this.#stopped) this.start()
        })
    })
  }

  stop(): void {
    this.#stopped = true
    this.#cancel()
  }

  relist(): Promise<void> {
    const list = this.#relist()
    return this.#options.relisted?.(list) ?? list
  }

  async #poll(): Promise<void> {
    const { cache, processes } = this.#options
    if (this.#failing || cache.now !== this.#polledAt) this.#unchangedLists = 0
    this.#polledAt = cache.now
    if (processes && this.#unchangedLists >= idleAfterLists) {
      if (this.#skips++ < skipsMax && processes.allExist(cache.values())) return
      // One hung container must not delay the relists.
      void processes.find(cache.values())
    }
    this.#skips = 0
    this.#unchangedLists++
    await this.relist()
    if (!this.#stopped) this.#options.onPolled?.()
  }

  async #relist(): Promise<void> {
    const { client, cache, clock, logger } = this.#options
    const since = cache.now
    try {
      const [sandboxes, containers] = await Promise.all([client.listPodSandboxes(), client.listContainers()])
      this.lastSeenMs = clock.now()
      this.#failing = false
      const listed = listedPods(sandboxes, containers)
      for (const { uid } of [...cache.values()]) if (!listed.has(uid) && cache.isListCurrent(uid, since)) this.#removePod(uid)
      await Promise.all([...listed.values()].map((pod) => this.#updateCache(pod, since)))
    } catch (error) {
      if (!this.#failing) logger.error('Failed to list pods from the container runtime', { error: messageOf(error) })
      this.#failing = true
      throw error
    }
  }

  #removePod(uid: string): void {
    this.#options.cache.delete(uid)
    this.#options.onChange(uid)
  }

  async #updateCache(pod: ListedPod, since: number): Promise<void> {
    const { cache } = this.#options
    if (!cache.isListCurrent(pod.uid, since)) return
    const known = cache.get(pod.uid)
    if (known && isSame(known, pod)) return
    this.#unchangedLists = 0
    const news = await this.#fetchStatuses(pod, known)
    if (!cache.isListCurrent(pod.uid, since)) return
    const entry = known ?? cache.make(pod)
    entry.sandboxes = pod.sandboxes
    if (news.ips) entry.ips = news.ips
    const ids = new Set(pod.containers.map(({ id }) => id))
    entry.containers = entry.containers.filter(({ criId }) => ids.has(criId))
    for (const container of news.containers) cache.put(entry, container)
    cache.updateView(entry, false)
    entry.changedAt = Math.min(entry.changedAt, since)
    this.#options.onChange(pod.uid)
  }

  async #fetchStatuses(pod: ListedPod, known: PodEntry | undefined) {
    const { client } = this.#options
    const sandbox = pod.sandboxes[0]
    const before = known?.sandboxes[0]
    const isNew = sandbox?.ready && (before?.id !== sandbox.id || !before.ready)
    const changed = pod.containers.filter(({ id, state }) => {
      const entry = known?.containers.find(({ criId }) => criId === id)
      return !entry || needsStatus(entry, state)
    })
    const [ips, containers] = await Promise.all([
      sandbox && isNew ? client.podSandboxStatus(sandbox.id).then((status) => this.ipsOf(status.network)) : undefined,
      Promise.all(
        changed.map((container) =>
          client.containerStatus(container.id).then(
            (status) => this.entryOf(pod, status, container.podSandboxId ?? ''),
            // The container was removed after the list. The next relist drops it.
            () => undefined,
          ),
        ),
      ),
    ])
    return { ips, containers: containers.filter((entry) => entry !== undefined) }
  }

  ipsOf(network: { readonly ip?: string; readonly additionalIps?: readonly { readonly ip?: string }[] } | undefined): readonly string[] {
    const own = [network?.ip, ...(network?.additionalIps ?? []).map(({ ip }) => ip)].filter((ip): ip is string => Boolean(ip))
    const hostIps = this.#options.hostIps()
    return own.length > 0 ? inNodeOrder(own, hostIps) : hostIps
  }

  /** Converts a CRI container status to a cache entry. */
  entryOf(pod: Pick<PodEntry, 'uid' | 'namespace' | 'name'>, status: CriContainerStatus, sandboxId: string): ContainerEntry {
    const { runtimeName, logsDir } = this.#options
    const { labels = {}, annotations = {}, metadata, id, exitCode = 0, startedAt = 0 } = status
    const name = labels[label.containerName] ?? metadata?.name ?? ''
    const attempt = Number(annotations[annotation.restartCount] ?? metadata?.attempt ?? 0)
    const logPath = status.logPath ?? join(logsDir, podLogDirectory(pod.namespace, pod.name, pod.uid), name, `${attempt}.log`)
    const state = stateName(status.state)
    const view: RuntimeContainer = {
      name,
      id: `${runtimeName}://${id}`,
      image: annotations[annotation.image] ?? status.image?.image ?? '',
      // A component runs the installed code whatever its tag is, so a new tag is no reason to restart it.
      specImage: labels[label.component] ? undefined : annotations[annotation.specImage],
      imageId: status.imageRef ?? '',
      attempt,
      state,
      // cri-dockerd reports a negative time for a container that has not started.
      ...(startedAt > 0 ? { startedAtMs: milliseconds(startedAt) } : {}),
      ...(state === 'exited' ? ended(status, exitCode, logPath) : {}),
      ...(status.stopSignal ? { stopSignal: signalName(status.stopSignal) } : {}),
      ...(status.user?.linux ? { user: { linux: { uid: 0, gid: 0, ...status.user.linux } } } : {}),
    }
    return { criId: id, sandboxId, logPath, view, isUnexplained: this.#isUnexplained(view) }
  }

  #isUnexplained({ exitCode, reason, finishedAtMs = 0 }: RuntimeContainer): boolean {
    return exitCode === killedCode && reason === 'Error' && this.#options.clock.now() - finishedAtMs < relistMs()
  }
}

/** 128 + SIGKILL. */
const killedCode = 137

function ended(status: CriContainerStatus, exitCode: number, logPath: string) {
  const message = terminationMessage(status, logPath)
  return {
    finishedAtMs: milliseconds(status.finishedAt ?? status.startedAt ?? status.createdAt ?? 0),
    exitCode,
    reason: status.reason || (exitCode === 0 ? 'Completed' : 'Error'),
    ...(message ? { message } : {}),
  }
}

function milliseconds(nanoseconds: number): number {
  return Math.floor(nanoseconds / 1e6)
}

function isSame(known: PodEntry, listed: ListedPod): boolean {
  if (known.sandboxes.length !== listed.sandboxes.length || known.containers.length !== listed.containers.length) return false
  return (
    listed.sandboxes.every(({ id, ready }, at) => known.sandboxes[at]?.id === id && known.sandboxes[at].ready === ready) &&
    listed.containers.every(({ id, state }) => {
      const entry = known.containers.find(({ criId }) => criId === id)
      return entry && !needsStatus(entry, state)
    })
  )
}

/** Returns whether the container's status must be fetched again. */
function needsStatus({ view, isUnexplained }: ContainerEntry, state: number | undefined): boolean {
  // cri-dockerd keeps listing a container that failed to start as created, although its status says that it has exited.
  if (view.state === 'exited' && stateName(state) === 'created') return false
  return view.state !== stateName(state) || isUnexplained === true
}
