/**
 * Runs pods through CRI v1 in a runtime such as containerd or CRI-O. Names, labels and log files follow upstream, for crictl, log
 * collectors and other kubelets. Pod state comes from the runtime, so containers survive a restart of the kubelet or the runtime.
 */
import type { AnyContainer } from '../../../api/pods/containers.js'
import { join } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { retried, warning } from '../../../base/warning.js'
import type { Container, NodeStatus, Pod, ResourceRequirements } from '../../../api/types/core-v1.js'
import { isStaticPod } from '../../pods/source.js'
import {
  type ByteStream,
  type CommandResult,
  type ContainerStats,
  type ExecRequest,
  type ExitStatus,
  type LogOptions,
  type Notice,
  type Runtime,
  RuntimeError,
  type RuntimeHealth,
  type RuntimeImage,
  type RuntimePod,
  type SandboxOptions,
  type StartReport,
  type Streams,
} from '../../runtime.js'
import type { CriClient } from './api/client.js'
import { logSize, namesIn, type Rotation } from './container-logs.js'
import { ContainerStarts, type ContainerStartsOptions } from './container-starts.js'
import { ContainerStops } from './container-stops.js'
import type { Credential, PullSecrets } from './credentials.js'
import { HealthWatch } from './health.js'
import { Housekeeping } from './housekeeping.js'
import { Images, type PullObserver } from './images.js'
import { podLogDirectory } from './names.js'
import { type ContainerEntry, PodCache } from './pod-cache.js'
import { PodLogs } from './pod-logs.js'
import { MainProcesses } from './main-processes.js'
import { Poller, type PollerOptions } from './poller.js'
import type { PullRecords } from './pull-records/pull-records.js'
import { resizeContainers } from './resize.js'
import { usesSwap } from './resources.js'
import { Sandboxes, type SandboxesOptions } from './sandboxes.js'
import { StatsCollector } from './stats.js'
import { joinConnection, streamCommand, streamPort } from './streaming/commands.js'

export interface CriRuntimeOptions extends Omit<SandboxesOptions, 'cache'>, Omit<ContainerStartsOptions, 'cache'> {
  readonly clock: Clock
  readonly logger: Logger
  readonly client: CriClient
  /** The name that the runtime reported at startup. */
  readonly name: string
  readonly version: string
  readonly rotation: Rotation
  /** The number of image pulls that run at a time. Defaults to 1. */
  readonly pullsMax?: number
  pullSecrets?(pod: Pod): Promise<PullSecrets>
  /** Returns the node's own registry credentials. */
  nodeCredentials?(): readonly Credential[]
  /** Restricts cached images to pods with credentials for them. Without it, any pod can use any image. */
  readonly pullRecords?: PullRecords
  /** Raises the limits of the pod's cgroup to cover both specs during a resize. */
  widen?(before: Pod, after: Pod): Promise<void>
  readonly relisted?: PollerOptions['relisted']
  readonly onPulled?: PullObserver
}

const volumeRetryMs = 10_000

export class CriRuntime implements Runtime {
  readonly name: string
  readonly version: string
  readonly probes = 'real'
  readonly #cache = new PodCache()
  readonly #options: CriRuntimeOptions
  readonly #poller: Poller
  readonly #health: HealthWatch
  readonly #images: Images
  readonly #sandboxes: Sandboxes
  readonly #starts: ContainerStarts
  readonly #stops: ContainerStops
  readonly #stats: StatsCollector
  readonly #housekeeping: Housekeeping
  readonly #logs = new PodLogs(this.#cache)
  /** The latest version of each pod, for later operations such as preStop hooks. */
  readonly #specs = new Map<string, Pod>()
  readonly #starting = new Set<Promise<void>>()
  readonly #stopping = new AbortController()
  #handler: (uid: string) => void = () => undefined
  #notice: (uid: string, notice: Notice) => void = () => undefined
  #healthHandler: () => void = () => undefined

  constructor(options: CriRuntimeOptions) {
    this.#options = options
    this.name = options.name
    this.version = options.version
    const { client, clock, logger, pullSecrets, pullRecords, pullsMax, rotation, relisted, onPulled } = options
    const cache = this.#cache
    const recordEvent = (uid: string, notice: Notice) => this.#notice(uid, notice)
    const processes = new MainProcesses(client)
    const poller = new Poller({
      client,
      clock,
      logger,
      cache,
      processes,
      runtimeName: options.name,
      logsDir: options.sandbox.logsDir,
      hostIps: () => options.hostIps(),
      onChange: (uid) => this.#changed(uid),
      onPolled: () => this.#stopAbandoned(),
      ...(relisted ? { relisted } : {}),
    })
    this.#poller = poller
    this.#health = new HealthWatch({
      client,
      clock,
      relistedMs: () => poller.lastSeenMs,
      onChange: () => this.#healthHandler(),
    })
    this.#images = new Images({
      clock,
      service: client,
      ...(pullSecrets ? { pullSecrets: async (pod: Pod) => this.#credentials(pod, await pullSecrets(pod)) } : {}),
      nodeCredentials: () => options.nodeCredentials?.() ?? [],
      ...(pullRecords ? { records: pullRecords } : {}),
      pullsMax,
      ...(onPulled ? { onPulled } : {}),
    })
    this.#sandboxes = new Sandboxes(
      { ...options, cache },
      { poller, recordEvent, handlers: () => this.#health.status?.runtimeHandlers, changed: (uid) => this.#handler(uid) },
    )
    this.#starts = new ContainerStarts({ ...options, cache }, { poller, recordEvent, images: this.#images, sandboxes: this.#sandboxes })
    this.#stops = new ContainerStops({
      client,
      clock,
      logger,
      recordEvent,
      find: (uid, name) => this.#current(uid, name),
      specOf: (uid, name) => containerIn(this.#specs.get(uid), name),
      podIp: (uid) => cache.get(uid)?.ips[0] ?? '',
      sendSignal: (id, signal) => processes.signal(id, signal),
      stopped: (uid, entry) => this.#afterStop(uid, entry),
    })
    this.#stats = new StatsCollector({ client })
    this.#housekeeping = new Housekeeping({
      client,
      clock,
      logger,
      cache,
      rotation,
      pullRecords,
      stats: this.#stats,
      // The Node status lists the images.
      onImages: () => this.#healthHandler(),
    })
  }

  /** Lists the existing pods and starts polling. Throws if the runtime does not respond. */
  async open(): Promise<void> {
    await this.#poller.relist()
    await this.#health.run()
    this.#poller.start()
    await this.#housekeeping.run()
  }

  /** Stops polling. Containers keep running. */
  stop(): void {
    this.#stopping.abort()
    this.#poller.stop()
    this.#health.stop()
    this.#housekeeping.stop()
    this.#logs.close()
  }

  pod(uid: string): RuntimePod | undefined {
    return this.#cache.get(uid)?.view
  }

  *pods(): Iterable<RuntimePod> {
    for (const { view } of this.#cache.values()) yield view
  }

  events(handler: (uid: string) => void): () => void {
    this.#handler = handler
    return () => {
      this.#handler = () => undefined
    }
  }

  notices(handler: (uid: string, notice: Notice) => void): void {
    this.#notice = handler
  }

  health(): RuntimeHealth {
    return this.#health.now()
  }

  /** Returns the runtime's handlers and features for the Node status. */
  abilities(): Pick<NodeStatus, 'runtimeHandlers' | 'features'> {
    const { runtimeHandlers = [], features } = this.#health.status ?? {}
    return {
      runtimeHandlers: runtimeHandlers
        .map(({ name = '', features: { recursiveReadOnlyMounts = false, userNamespaces = false } = {} }) => ({
          name,
          features: { recursiveReadOnlyMounts, userNamespaces },
        }))
        .toSorted((one, other) => (one.name < other.name ? -1 : 1)),
      ...(features ? { features: { supplementalGroupsPolicy: features.supplementalGroupsPolicy ?? false } } : {}),
    }
  }

  healthChanges(handler: () => void): void {
    this.#healthHandler = handler
  }

  #changed(uid: string): void {
    this.#logs.wake()
    this.#stops.changed(uid)
    this.#handler(uid)
  }

  observed(pod: Pod): void {
    const uid = pod.metadata.uid ?? ''
    const first = !this.#specs.has(uid)
    this.#specs.set(uid, pod)
    if (first) this.#resumeVolumes(uid)
    this.#options.resources.observed(pod)
  }

  /** Resumes updating the volumes of a pod that was running before a kubelet restart. Its token would otherwise expire. */
  #resumeVolumes(uid: string): void {
    const { resources, clock, logger } = this.#options
    const pod = this.#specs.get(uid)
    const isRunning = this.#cache.get(uid)?.view.containers.some(({ state }) => state !== 'exited')
    if (!pod || !isRunning || resources.mounted(uid)) return
    resources.setUp(pod).catch((error: unknown) => {
      logger.warn(warning('Failed to set up the volumes of a running pod', retried), { pod: pod.metadata.name, error: messageOf(error) })
      clock.sleep(volumeRetryMs, this.#stopping.signal).then(
        () => this.#resumeVolumes(uid),
        () => undefined,
      )
    })
  }

  usesSwap(pod: Pod, container: Container): boolean {
    return usesSwap(pod, container, this.#options.node)
  }

  runPod(pod: Pod, _sandbox: SandboxOptions): Promise<void> {
    this.#specs.set(pod.metadata.uid ?? '', pod)
    return this.#tracked(this.#removeReplaced(pod).then(() => this.#sandboxes.run(pod)))
  }

  /**
   * A manifest that changed while the kubelet was down leaves its previous pod running, with the ports that the new one needs. The
   * regular cleanup waits for the API server, which may be that very pod.
   */
  async #removeReplaced(pod: Pod): Promise<void> {
    if (!isStaticPod(pod)) return
    const { metadata } = pod
    for (const { uid, namespace, name } of [...this.#cache.values()])
      if (namespace === metadata.namespace && name === metadata.name && !this.#specs.has(uid)) await this.removePod(uid)
  }

  async #tracked(start: Promise<void>): Promise<void> {
    this.#starting.add(start)
    await start.finally(() => this.#starting.delete(start))
  }

  /** Resolves when the sandboxes and containers that are starting have started or failed. A start that is cut off leaves debris. */
  async startsSettled(): Promise<void> {
    await Promise.allSettled(this.#starting)
  }

  attemptsBefore({ metadata }: Pod, container: string): number {
    const { uid = '', namespace = '', name = '' } = metadata
    const dir = join(this.#options.sandbox.logsDir, podLogDirectory(namespace, name, uid), container)
    const attempts = namesIn(dir).map((file) => Number.parseInt(file, 10))
    return Math.max(-1, ...attempts.filter(Number.isInteger)) + 1
  }

  async startContainer(pod: Pod, container: AnyContainer, attempt: number): Promise<StartReport> {
    this.#specs.set(pod.metadata.uid ?? '', pod)
    await this.#tracked(this.#starts.start(pod, container, attempt))
    return { eventsRecorded: true }
  }

  #credentials({ metadata }: Pod, { credentials, missing }: PullSecrets): readonly Credential[] {
    const message = `Unable to retrieve some image pull secrets (${missing.join(', ')}); attempting to pull the image may not succeed.`
    if (missing.length > 0) this.#notice(metadata.uid ?? '', { reason: 'FailedToRetrieveImagePullSecret', message, warning: true })
    return credentials
  }

  /** Ensures that the image of an image volume is present, and returns its ID. Throws RuntimeError. */
  async ensureImage(pod: Pod, image: string, imagePullPolicy: AnyContainer['imagePullPolicy']): Promise<string> {
    const recordEvent = (reason: string, message: string, warning: boolean) =>
      this.#notice(pod.metadata.uid ?? '', { reason, message, warning })
    const wanted = { name: '', image, ...(imagePullPolicy ? { imagePullPolicy } : {}) }
    const ensured = await this.#images.ensure(pod, wanted, await this.#sandboxes.configOf(pod, 0), recordEvent)
    recordEvent('Pulled', ensured.message, false)
    return ensured.image.id
  }

  async resizePod(pod: Pod, had: ReadonlyMap<string, ResourceRequirements>): Promise<void> {
    const { client, node, prepare, widen } = this.#options
    const { uid = '' } = pod.metadata
    this.#specs.set(uid, pod)
    await this.#stats.collect()
    await resizeContainers(pod, had, {
      client,
      node,
      ...(widen ? { widen } : {}),
      ...(prepare ? { settle: prepare } : {}),
      running: (name) => {
        const current = this.#current(uid, name)
        return current?.view.state === 'running' ? current.criId : undefined
      },
      memoryOf: (id) => this.#stats.of(id)?.memoryBytes,
    })
    await this.#options.resources.resize(pod)
  }

  async forgetContainers(uid: string, names: readonly string[]): Promise<void> {
    const entry = this.#cache.get(uid)
    for (const name of names)
      for (const { criId } of entry?.containers.filter(({ view }) => view.name === name) ?? []) {
        await this.#options.client.removeContainer(criId)
        if (!entry) continue
        entry.containers = entry.containers.filter((known) => known.criId !== criId)
        this.#cache.updateView(entry)
      }
  }

  cancelStarts(uid: string): void {
    this.#starts.cancel(uid)
  }

  stopContainer(uid: string, container: string, graceMs: number): void {
    this.#stops.stop(uid, container, graceMs)
  }

  /** A crash of the kubelet or the runtime can leave a container that was created but never started. Its pod needs a new one. */
  #stopAbandoned(): void {
    for (const { uid, containers } of this.pods())
      for (const { name } of containers)
        if (this.#current(uid, name)?.view.state === 'created' && !this.#starts.isPending(uid, name)) this.#stops.stop(uid, name, 0)
  }

  /** A container that never started does not exit when it is stopped, so it is removed. */
  async #afterStop(uid: string, entry: ContainerEntry): Promise<void> {
    await this.#refreshContainer(uid, entry)
    const current = this.#current(uid, entry.view.name)
    if (current?.criId !== entry.criId || current.view.state !== 'created') return
    await this.forgetContainers(uid, [entry.view.name])
    this.#changed(uid)
  }

  /** Refreshes a container's status without waiting for the next relist. */
  async #refreshContainer(uid: string, { criId, sandboxId }: ContainerEntry): Promise<void> {
    const entry = this.#cache.get(uid)
    if (!entry) return
    const status = await this.#options.client.containerStatus(criId)
    if (!this.#cache.put(entry, this.#poller.entryOf(entry, status, sandboxId))) return
    this.#cache.updateView(entry)
    this.#changed(uid)
  }

  endPod(uid: string): Promise<void> {
    return this.#sandboxes.end(uid)
  }

  removePod(uid: string): Promise<void> {
    this.#specs.delete(uid)
    this.#stops.forget(uid)
    return this.#sandboxes.remove(uid)
  }

  #current(uid: string, name: string): ContainerEntry | undefined {
    return this.#cache.get(uid)?.containers.findLast(({ view }) => view.name === name)
  }

  #running(uid: string, name: string): ContainerEntry {
    const found = this.#current(uid, name)
    if (found?.view.state !== 'running') throw new RuntimeError('ContainerNotRunning', `container not found ("${name}")`)
    return found
  }

  async exec(uid: string, container: string, request: ExecRequest): Promise<ExitStatus> {
    const { criId } = this.#running(uid, container)
    const { command, tty } = request
    const shape = { tty, stdin: request.stdin !== undefined, stdout: true, stderr: !tty }
    return streamCommand(await this.#options.client.exec({ containerId: criId, cmd: command, ...shape }), shape, request)
  }

  async attach(uid: string, container: string, streams: Streams): Promise<ExitStatus> {
    const { criId } = this.#running(uid, container)
    const spec = containerIn(this.#specs.get(uid), container)
    const tty = spec?.tty ?? false
    const shape = { tty, stdin: streams.stdin !== undefined && (spec?.stdin ?? false), stdout: true, stderr: !tty }
    return streamCommand(await this.#options.client.attach({ containerId: criId, ...shape }), shape, streams)
  }

  async portForward(uid: string, port: number, connection: ByteStream): Promise<void> {
    await streamPort(await this.#options.client.portForward(this.#readySandbox(uid), [port]), port, connection)
  }

  async portForwardStreams(uid: string, connection: ByteStream): Promise<void> {
    await joinConnection(await this.#options.client.portForward(this.#readySandbox(uid), []), connection)
  }

  #readySandbox(uid: string): string {
    const sandbox = this.#cache.get(uid)?.sandboxes[0]
    if (!sandbox?.ready) throw new RuntimeError('PortForwardError', 'the pod is not running')
    return sandbox.id
  }

  async execSync(uid: string, container: string, command: readonly string[], timeoutMs: number): Promise<CommandResult> {
    const { criId } = this.#running(uid, container)
    return this.#options.client.execSync(criId, command, timeoutMs)
  }

  logs(uid: string, name: string, options: LogOptions): AsyncIterable<Uint8Array> {
    return this.#logs.read(uid, name, options)
  }

  stats(uid: string): readonly ContainerStats[] {
    const running = (this.#cache.get(uid)?.containers ?? []).filter(({ view }) => view.state === 'running')
    return running.flatMap(({ criId, view, logPath }) => {
      const usage = this.#stats.of(criId)
      return usage ? [{ name: view.name, startedAtMs: view.startedAtMs ?? 0, logBytes: logSize(logPath), ...usage }] : []
    })
  }

  refreshStats(): Promise<void> {
    return this.#stats.collect()
  }

  images(): readonly RuntimeImage[] {
    return this.#housekeeping.images.map(({ repoDigests = [], repoTags = [], size = 0 }) => ({
      names: [...repoDigests, ...repoTags],
      sizeBytes: size,
    }))
  }
}

function containerIn(pod: Pod | undefined, name: string): AnyContainer | undefined {
  const { containers = [], initContainers = [], ephemeralContainers = [] } = pod?.spec ?? {}
  return [...containers, ...initContainers, ...ephemeralContainers].find((container) => container.name === name)
}
