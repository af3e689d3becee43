import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { type Notice, RuntimeError } from '../../runtime.js'
import { Turns } from '../../../base/turns.js'
import type { PodResources } from '../../volumes/pod-resources.js'
import { isNativePod } from '../native/native-runtime.js'
import type { CriClient } from './api/client.js'
import type { PodSandboxConfig, RuntimeStatus } from './api/types.js'
import { withSandboxImage } from './components/sandbox-image.js'
import { unlinkLog } from './container-logs.js'
import { podLogDirectory } from './names.js'
import type { PodCache } from './pod-cache.js'
import { sandboxConfigOf, type SandboxFacts } from './pod-config.js'
import type { Poller } from './poller.js'
import type { UserNamespaces } from './user-namespaces/user-namespaces.js'

/**
 * Creates, stops and removes pod sandboxes with their volumes, cgroups and user namespaces. A pod's operations are serialized, because CNI
 * plugins do not tolerate concurrent deletions.
 */
export interface SandboxesOptions {
  readonly client: CriClient
  readonly logger: Logger
  readonly cache: PodCache
  readonly resources: PodResources
  readonly sandbox: SandboxFacts
  readonly userNamespaces: UserNamespaces
  /** /var/log/containers */
  readonly logLinksDir: string
  hostIps(): readonly string[]
  /** Returns the handler of the pod's RuntimeClass, or "" for the default handler. */
  runtimeHandler?(pod: Pod): Promise<string>
  /** Creates the pod's cgroup before the sandbox starts. `release` removes it. */
  prepare?(pod: Pod): Promise<void>
  /** Prepares the pod's ResourceClaims. Throws RuntimeError. */
  claim?(pod: Pod): Promise<void>
  release?(uid: string): Promise<void>
  /** Lets a new sandbox reach LoadBalancers that have loopback addresses. */
  routeLoadBalancers?(sandboxId: string): Promise<void>
  /** Imports the built-in pause image under a name, so that Quorate's components start without a registry. */
  readonly importPauseImage?: (name: string) => Promise<void>
}

interface SandboxDeps {
  readonly poller: Pick<Poller, 'ipsOf'>
  /** Returns the runtime's handlers and their features. */
  handlers(): RuntimeStatus['runtimeHandlers'] | undefined
  recordEvent(uid: string, notice: Notice): void
  changed(uid: string): void
}

export class Sandboxes {
  readonly #options: SandboxesOptions
  readonly #deps: SandboxDeps
  /** The last queued operation, by pod UID. */
  readonly #turns = new Turns()
  /** The runtime handler of each sandbox, by pod UID. */
  readonly #handlers = new Map<string, string>()

  constructor(options: SandboxesOptions, deps: SandboxDeps) {
    this.#options = options
    this.#deps = deps
  }

  run(pod: Pod): Promise<void> {
    return this.#turns.take(pod.metadata.uid ?? '', () => this.#run(pod))
  }

  end(uid: string): Promise<void> {
    return this.#turns.take(uid, () => this.#end(uid))
  }

  remove(uid: string): Promise<void> {
    return this.#turns.take(uid, () => this.#remove(uid))
  }

  /** Returns the sandbox configuration, which is also sent with each container. Throws RuntimeError. */
  async configOf(pod: Pod, attempt: number): Promise<PodSandboxConfig> {
    const { sandbox, userNamespaces } = this.#options
    return sandboxConfigOf(pod, attempt, sandbox, userNamespaces.of(pod, await this.#handlerOf(pod), this.#deps.handlers()))
  }

  async #handlerOf(pod: Pod): Promise<string> {
    const { uid = '' } = pod.metadata
    const known = this.#handlers.get(uid)
    if (known !== undefined) return known
    const handler = (await this.#options.runtimeHandler?.(pod)) ?? ''
    this.#handlers.set(uid, handler)
    return handler
  }

  async #run(pod: Pod): Promise<void> {
    const { client, cache, resources, prepare, claim, hostIps } = this.#options
    const { uid = '', namespace = '', name = '' } = pod.metadata
    if (cache.get(uid)?.sandboxes[0]?.ready) return
    await Promise.all([resources.setUp(pod), prepare?.(pod)])
    await claim?.(pod)
    const release = cache.hold(uid)
    try {
      const before = cache.get(uid)?.sandboxes ?? []
      if (before.length > 0)
        this.#deps.recordEvent(uid, {
          reason: 'SandboxChanged',
          message: 'Pod sandbox changed, it will be killed and re-created.',
          warning: false,
        })
      // Release the old sandbox's network before the new one is set up.
      for (const { id } of before) await client.stopPodSandbox(id)
      const attempt = Math.max(-1, ...before.map((sandbox) => sandbox.attempt)) + 1
      const config = await this.configOf(pod, attempt)
      mkdirSync(config.logDirectory, { recursive: true, mode: 0o755 })
      const id = await this.#create(pod, config)
      if (!pod.spec?.hostNetwork) await this.#routeLoadBalancers(uid, id)
      const { network, createdAt = 0 } = await client.podSandboxStatus(id)
      const entry = cache.make({ uid, namespace, name })
      entry.sandboxes = [{ id, ready: true, attempt, createdAt }, ...before.map((sandbox) => ({ ...sandbox, ready: false }))]
      entry.ips = pod.spec?.hostNetwork ? hostIps() : this.#deps.poller.ipsOf(network)
      cache.updateView(entry)
    } catch (error) {
      if (error instanceof RuntimeError) throw error
      throw new RuntimeError('FailedCreatePodSandBox', messageOf(error), { cause: error })
    } finally {
      release()
    }
    this.#deps.changed(uid)
  }

  async #create(pod: Pod, config: PodSandboxConfig): Promise<string> {
    const { client, importPauseImage, logger } = this.#options
    const handler = await this.#handlerOf(pod)
    const run = () => client.runPodSandbox(config, handler)
    return importPauseImage && isNativePod(pod) ? withSandboxImage(run, importPauseImage, logger) : run()
  }

  /** Few pods call a LoadBalancer, so a runtime that does not allow the route still runs pods. */
  async #routeLoadBalancers(uid: string, sandboxId: string): Promise<void> {
    try {
      await this.#options.routeLoadBalancers?.(sandboxId)
    } catch (error) {
      const message = `The pod cannot reach LoadBalancer addresses: ${messageOf(error)}. Use the names of the Services instead.`
      this.#deps.recordEvent(uid, { reason: 'FailedLoadBalancerRoute', message, warning: true })
    }
  }

  async #end(uid: string): Promise<void> {
    const { client, cache, resources, release } = this.#options
    const entry = cache.get(uid)
    for (const { id, ready } of entry?.sandboxes ?? []) if (ready) await client.stopPodSandbox(id)
    if (entry) {
      entry.sandboxes = entry.sandboxes.map((sandbox) => ({ ...sandbox, ready: false }))
      cache.updateView(entry)
    }
    await resources.tearDown(uid)
    await release?.(uid)
  }

  async #remove(uid: string): Promise<void> {
    const { client, cache, resources, release, userNamespaces } = this.#options
    if (cache.get(uid)) {
      const letGo = cache.hold(uid)
      try {
        await this.#removeFromRuntime(uid, client)
      } finally {
        letGo()
      }
    }
    await resources.remove(uid)
    await release?.(uid)
    userNamespaces.release(uid)
    this.#handlers.delete(uid)
  }

  async #removeFromRuntime(uid: string, client: CriClient): Promise<void> {
    const { cache, logLinksDir, sandbox } = this.#options
    const { sandboxes = [], containers = [], namespace = '', name = '' } = cache.get(uid) ?? {}
    for (const { id } of sandboxes) await client.stopPodSandbox(id)
    for (const { criId, view } of containers) {
      await client.removeContainer(criId)
      unlinkLog(logLinksDir, { pod: name, namespace, container: view.name, id: criId })
    }
    for (const { id } of sandboxes) await client.removePodSandbox(id)
    cache.delete(uid)
    rmSync(join(sandbox.logsDir, podLogDirectory(namespace, name, uid)), { recursive: true, force: true })
  }
}
