/** The watches that fill the graph: one for every resource that can be deleted, following discovery as CRDs come and go. */
import { apiVersionOf, keyOf, type KubeObject } from '../../api/object.js'
import { messageOf } from '../../base/errors.js'
import { discover, type DiscoveredResource, type Discovery, supports } from '../../client/served-resources.js'
import { scheduleDiscovery } from '../common/discovery-schedule.js'
import type { ObjectMonitor, ObjectMonitors } from '../common/object-monitors.js'
import type { View } from '../controller.js'
import { Kinds } from './kinds.js'
import type { Node } from './node.js'
import { retried, warning } from '../../base/warning.js'

/** The longest time that deletions wait for a new watch to sync. */
const fillMsMax = 10_000
/** Events are numerous and have no owners or dependents. */
const ignored = new Set(['events.', 'events.events.k8s.io'])
/** Changes to these resources change the set of served APIs. */
const servingResources = new Set(['customresourcedefinitions.apiextensions.k8s.io', 'apiservices.apiregistration.k8s.io'])

export interface Sink {
  observe(resource: DiscoveredResource, object: KubeObject, old?: KubeObject): void
  remove(uid: string): void
}

interface Watched {
  readonly resource: DiscoveredResource
  readonly monitor: ObjectMonitor
  readonly removeHandler: () => void
}

export class WatchedResources {
  readonly kinds: Kinds
  readonly #view: View
  readonly #monitors: ObjectMonitors
  readonly #sink: Sink
  readonly #watched = new Map<string, Watched>()
  #filled: Promise<void>
  #syncing: Promise<void> | undefined
  readonly #syncSoon: () => void

  constructor(view: View, monitors: ObjectMonitors, sink: Sink) {
    this.#view = view
    this.#monitors = monitors
    this.#sink = sink
    this.kinds = new Kinds(view.clock, () => this.sync())
    // A discovery that is under way may have missed the change.
    this.#syncSoon = scheduleDiscovery(view, () => void Promise.resolve(this.#syncing).then(() => this.sync()))
    this.#filled = this.#initialSync()
    this.#filled.catch(() => undefined)
    view.signal.addEventListener('abort', () => this.#stop(), { once: true })
  }

  /** Resolves when the watches have synced and populated the graph. */
  filled(): Promise<void> {
    return this.#filled
  }

  cached({ identity, resource }: Node): KubeObject | undefined {
    const watched = resource && this.#watched.get(nameOf(resource))
    const { namespace, name, uid } = identity
    const object = watched?.monitor.informer.lister.get(keyOf({ metadata: { namespace, name } }))
    return object?.metadata.uid === uid ? object : undefined
  }

  /** Runs discovery, and opens and closes watches to match. Never rejects. */
  sync(): Promise<void> {
    this.#syncing ??= this.#sync().finally(() => {
      this.#syncing = undefined
    })
    return this.#syncing
  }

  /** Waits for the initial sync of all resources. Before that, unobserved objects would look absent. */
  async #initialSync(): Promise<void> {
    const { clock, signal } = this.#view
    for (let waitMs = 100; this.#watched.size === 0; waitMs = Math.min(2 * waitMs, 5_000)) {
      await this.sync()
      if (this.#watched.size === 0) await clock.sleep(waitMs, signal)
    }
    await this.#waitForSync([...this.#watched.values()], undefined)
  }

  async #sync(): Promise<void> {
    const { client, logger, signal } = this.#view
    try {
      const discovery = await discover(client)
      if (signal.aborted) return
      this.kinds.set(discovery)
      this.#syncMonitors(discovery)
    } catch (error) {
      if (!signal.aborted) logger.warn(warning('API discovery failed, keeping the current watches', retried), { error: messageOf(error) })
    }
  }

  #syncMonitors(discovery: Discovery): void {
    const wanted = new Map<string, DiscoveredResource>()
    for (const resource of discovery.preferred)
      if (supports(resource, 'delete', 'list', 'watch') && !ignored.has(nameOf(resource))) wanted.set(nameOf(resource), resource)
    const opened: Watched[] = []
    for (const [name, resource] of wanted) {
      const old = this.#watched.get(name)
      if (old?.resource.version === resource.version) continue
      const watched = this.#open(resource)
      opened.push(watched)
      this.#watched.set(name, watched)
      if (old) close(old)
    }
    for (const [name, watched] of this.#watched) {
      // Keep watching a group whose discovery failed, because it may still exist.
      if (wanted.has(name) || discovery.failures.has(apiVersionOf(watched.resource))) continue
      this.#watched.delete(name)
      close(watched)
      for (const { metadata } of watched.monitor.informer.lister.list()) this.#sink.remove(metadata.uid ?? '')
    }
    if (opened.length > 0) this.#filled = Promise.all([this.#filled, this.#waitForSync(opened, fillMsMax)]).then(() => undefined)
    this.#filled.catch(() => undefined)
  }

  #open(resource: DiscoveredResource): Watched {
    const monitor = this.#monitors.open(resource, this.#view)
    const changesServing = servingResources.has(nameOf(resource))
    const changed = () => changesServing && this.#syncSoon()
    const removeHandler = monitor.informer.addHandler({
      onAdd: (object) => {
        this.#sink.observe(resource, object)
        changed()
      },
      onUpdate: (object, old) => {
        this.#sink.observe(resource, object, old)
        changed()
      },
      onDelete: (object) => {
        this.#sink.remove(object.metadata.uid ?? '')
        changed()
      },
    })
    return { resource, monitor, removeHandler }
  }

  #waitForSync(watched: readonly Watched[], msMax: number | undefined): Promise<void> {
    return new Promise((resolve) => {
      const cancel = msMax === undefined ? () => undefined : this.#view.clock.timer(msMax, resolve)
      void Promise.all(watched.map(({ monitor }) => monitor.settled)).then(() => {
        cancel()
        resolve()
      })
    })
  }

  #stop(): void {
    for (const watched of this.#watched.values()) close(watched)
  }
}

function nameOf({ group, resource }: DiscoveredResource): string {
  return `${resource}.${group}`
}

function close({ monitor, removeHandler }: Watched): void {
  removeHandler()
  monitor.close()
}
