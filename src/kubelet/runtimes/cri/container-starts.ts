import type { AnyContainer } from '../../../api/pods/containers.js'
import { randomBytes } from 'node:crypto'
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { GrpcError } from '../../../base/node/grpc/status.js'
import { untilAborted } from '../../../base/until-aborted.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { DeviceGrant } from '../../devices/messages.js'
import { type Notice, RuntimeError } from '../../runtime.js'
import { podText } from '../../worker/pod-events.js'
import type { PodResources } from '../../volumes/pod-resources.js'
import { keepReadOnly } from '../../volumes/read-only-sources.js'
import { componentOf } from '../native/native-runtime.js'
import type { CriClient } from './api/client.js'
import type { CriImage, PodSandboxConfig } from './api/types.js'
import { linkLog, removeLog, unlinkLog } from './container-logs.js'
import {
  type ComponentImage,
  componentImage,
  type ComponentOptions,
  withCommandScript,
  withComponent,
} from './components/component-container.js'
import { rootImageOf } from './components/sandbox-image.js'
import type { EnsuredImage, Images } from './images.js'
import { runHook } from './lifecycle-hooks.js'
import { type ContainerEntry, outdated, type PodCache, type PodEntry } from './pod-cache.js'
import { containerConfigOf } from './pod-config.js'
import type { Poller } from './poller.js'
import type { NodeResources } from './resources.js'
import type { Sandboxes } from './sandboxes.js'

/** Pulls the image, creates and starts the container, and runs its postStart hook. It also removes old attempts. */
export interface ContainerStartsOptions {
  readonly client: CriClient
  readonly clock: Clock
  readonly logger: Logger
  readonly cache: PodCache
  readonly resources: PodResources
  readonly node: NodeResources
  readonly security: { readonly seccompDefault: boolean; readonly seccompDir: string }
  /** --root-dir */
  readonly rootDir: string
  /** /var/log/containers */
  readonly logLinksDir: string
  /** How `quorate/NAME` images run. If absent, they are pulled like other images. */
  readonly components?: ComponentOptions
  hostIps(): readonly string[]
  /** Returns the container settings for its devices. Throws RuntimeError. */
  grantsOf?(pod: Pod, container: AnyContainer): Promise<readonly DeviceGrant[]>
}

interface StartDeps {
  readonly images: Images
  readonly sandboxes: Sandboxes
  readonly poller: Pick<Poller, 'entryOf'>
  recordEvent(uid: string, notice: Notice): void
}

type RecordEvent = (reason: string, message: string, warning: boolean) => void

/** Returns the runtime's message without the gRPC prefix, as upstream reports it. */
function runtimeMessage(error: unknown): string {
  return error instanceof GrpcError ? error.description : messageOf(error)
}

const defaultGraceSeconds = 30
/** Limits how long a hung postStart hook can block the start. */
const hookMsMax = 600_000

export class ContainerStarts {
  readonly #options: ContainerStartsOptions
  readonly #deps: StartDeps
  readonly #pending = new Set<{ readonly uid: string; readonly name: string; readonly canceling: AbortController }>()

  constructor(options: ContainerStartsOptions, deps: StartDeps) {
    this.#options = options
    this.#deps = deps
  }

  async start(pod: Pod, container: AnyContainer, attempt: number): Promise<void> {
    const start = { uid: pod.metadata.uid ?? '', name: container.name, canceling: new AbortController() }
    this.#pending.add(start)
    try {
      await this.#run(pod, container, attempt, start.canceling.signal)
    } finally {
      this.#pending.delete(start)
    }
  }

  isPending(uid: string, name: string): boolean {
    return [...this.#pending].some((start) => start.uid === uid && start.name === name)
  }

  /** Abandons the image pulls and postStart hooks that the pod's containers wait for. */
  cancel(uid: string): void {
    for (const start of this.#pending)
      if (start.uid === uid) start.canceling.abort(new RuntimeError('StartCanceled', 'the pod is terminating'))
  }

  async #run(pod: Pod, container: AnyContainer, attempt: number, canceled: AbortSignal): Promise<void> {
    const uid = pod.metadata.uid ?? ''
    const entry = this.#options.cache.get(uid)
    const sandbox = entry?.sandboxes[0]
    if (!entry || !sandbox?.ready) throw new RuntimeError('CreateContainerError', 'the pod has no sandbox')
    if (entry.containers.some(({ view }) => view.name === container.name && view.attempt === attempt)) return
    const recordEvent: RecordEvent = (reason, message, warning) =>
      this.#deps.recordEvent(uid, { container: container.name, reason, message, warning })
    const sandboxConfig = await this.#deps.sandboxes.configOf(pod, sandbox.attempt)
    const component = this.#componentOf(pod, container)
    const ensured = component
      ? this.#rootImage(container, sandbox.id)
      : this.#deps.images.ensure(pod, container, sandboxConfig, recordEvent)
    const { image, message } = await untilAborted(ensured, canceled)
    recordEvent('Pulled', message, false)
    const criId = await this.#create(entry, sandbox.id, { pod, container, attempt, image, sandboxConfig, component })
    recordEvent('Created', 'Container created', false)
    await this.#start(entry, sandbox.id, criId, container)
    recordEvent('Started', 'Container started', false)
    await untilAborted(this.#postStart(entry, criId, { pod, container }, recordEvent), canceled)
  }

  #componentOf(pod: Pod, { image = '' }: AnyContainer): ComponentImage | undefined {
    const { components } = this.#options
    const name = componentOf(image)
    return components && name !== undefined ? componentImage(name, pod, components) : undefined
  }

  async #rootImage({ image }: AnyContainer, sandboxId: string): Promise<EnsuredImage> {
    return { image: await rootImageOf(this.#options.client, sandboxId), message: `Container image "${image}" already present on machine` }
  }

  async #create(
    entry: PodEntry,
    sandboxId: string,
    what: {
      pod: Pod
      container: AnyContainer
      attempt: number
      image: CriImage
      sandboxConfig: PodSandboxConfig
      component: ComponentImage | undefined
    },
  ): Promise<string> {
    const { client, resources, node, security, hostIps } = this.#options
    const { pod, container, attempt, image, sandboxConfig, component } = what
    const [environment, mounts, devices, grants = []] = await Promise.all([
      resources.environment(pod, container, entry.ips, hostIps()),
      resources.mounts(pod, container, entry.ips).then(keepReadOnly),
      resources.devices(pod, container),
      this.#options.grantsOf?.(pod, container),
    ])
    const target = 'targetContainerName' in container ? container.targetContainerName : undefined
    const targetId = target ? entry.containers.findLast(({ view }) => view.name === target)?.criId : undefined
    if (target && targetId === undefined) throw new RuntimeError('CreateContainerError', `unable to find target container ${target}`)
    const config = containerConfigOf({
      pod,
      container,
      attempt,
      image,
      environment,
      mounts,
      devices,
      grants: await Promise.all(grants.map(async (grant) => ({ ...grant, mounts: await keepReadOnly(grant.mounts) }))),
      node,
      imageRef: image.id,
      users: sandboxConfig.linux.securityContext.namespaceOptions.usernsOptions,
      messageFile: this.#messageFile(entry.uid, container),
      security: { ...security, ...(targetId === undefined ? {} : { targetId }) },
    })
    try {
      // containerd creates this directory itself, but cri-dockerd does not.
      mkdirSync(join(sandboxConfig.logDirectory, container.name), { recursive: true, mode: 0o755 })
      const directory = this.#directoryOf(entry.uid, container.name)
      const complete = component ? withComponent(config, withCommandScript(component, directory)) : config
      return await client.createContainer(sandboxId, complete, sandboxConfig)
    } catch (error) {
      throw new RuntimeError('CreateContainerError', runtimeMessage(error), { cause: error })
    }
  }

  #directoryOf(uid: string, container: string): string {
    return join(this.#options.rootDir, 'pods', uid, 'containers', container)
  }

  /** Creates a new termination message file that any user in the container can write. */
  #messageFile(uid: string, { name, terminationMessagePath }: AnyContainer): string {
    if (!terminationMessagePath) return ''
    const path = join(this.#directoryOf(uid, name), randomBytes(4).toString('hex'))
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, '')
    chmodSync(path, 0o666)
    return path
  }

  async #start(entry: PodEntry, sandboxId: string, criId: string, { name }: AnyContainer): Promise<void> {
    const { client, cache, logLinksDir, logger } = this.#options
    let failure: unknown
    await client.startContainer(criId).catch((error: unknown) => {
      failure = error
    })
    const made = this.#deps.poller.entryOf(entry, await client.containerStatus(criId), sandboxId)
    cache.put(entry, made)
    cache.updateView(entry)
    try {
      linkLog(logLinksDir, { pod: entry.name, namespace: entry.namespace, container: name, id: criId }, made.logPath)
    } catch (error) {
      logger.error("Failed to create the link to a container's log", { pod: entry.name, container: name, error: messageOf(error) })
    }
    await this.#dropOld(entry, name)
    if (failure === undefined) return
    logger.error('Failed to start a container', { pod: entry.name, container: name, error: messageOf(failure) })
    throw new RuntimeError('RunContainerError', runtimeMessage(failure), { cause: failure })
  }

  async #postStart(
    entry: PodEntry,
    criId: string,
    { pod, container }: { pod: Pod; container: AnyContainer },
    recordEvent: RecordEvent,
  ): Promise<void> {
    const hook = container.lifecycle?.postStart
    if (!hook) return
    const { client, clock } = this.#options
    const exec = (command: readonly string[], timeoutMs: number) => client.execSync(criId, command, timeoutMs)
    try {
      await runHook(hook, { pod: podText(pod), container, podIp: entry.ips[0] ?? '', exec }, clock, hookMsMax)
    } catch (error) {
      // The hook's output may contain secrets, so it goes in the container status but not in events.
      recordEvent('FailedPostStartHook', 'PostStartHook failed', true)
      recordEvent('Killing', 'FailedPostStartHook', false)
      await client.stopContainer(criId, pod.spec?.terminationGracePeriodSeconds ?? defaultGraceSeconds).catch(() => undefined)
      throw new RuntimeError('PostStartHookError', messageOf(error), { cause: error })
    }
  }

  /** Removes all but the last two attempts, and stopped sandboxes that have no containers left. */
  async #dropOld(entry: PodEntry, name: string): Promise<void> {
    for (const old of outdated(entry.containers, name)) await this.#remove(entry, old)
    const used = new Set(entry.containers.map(({ sandboxId }) => sandboxId))
    const { client } = this.#options
    for (const { id, ready } of entry.sandboxes.slice(1)) {
      if (ready || used.has(id)) continue
      await client.removePodSandbox(id).catch(() => undefined)
      entry.sandboxes = entry.sandboxes.filter((sandbox) => sandbox.id !== id)
    }
  }

  async #remove(entry: PodEntry, { criId, logPath, view }: ContainerEntry): Promise<void> {
    const { client, cache, logLinksDir } = this.#options
    await client.removeContainer(criId)
    unlinkLog(logLinksDir, { pod: entry.name, namespace: entry.namespace, container: view.name, id: criId })
    removeLog(logPath)
    entry.containers = entry.containers.filter((known) => known.criId !== criId)
    cache.updateView(entry)
  }
}
