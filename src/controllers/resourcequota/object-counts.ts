/**
 * Lists objects for object count quotas. A metadata watch starts when a quota first needs the resource, and ends when its version is no
 * longer the one that discovery prefers.
 */
import type { KubeObject } from '../../api/object.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { discover, type DiscoveredResource, supports } from '../../client/served-resources.js'
import { scheduleDiscovery } from '../common/discovery-schedule.js'
import type { ObjectMonitor, ObjectMonitors } from '../common/object-monitors.js'
import type { View } from '../controller.js'
import { retried, warning } from '../../base/warning.js'

export interface CountHandlers {
  onObjectChange(namespace: string, change: 'add' | 'delete'): void
  /** Called when a resource that a quota has needed appears, disappears or changes its version. */
  onResourceChange(): void
}

export class ObjectCounts {
  readonly #view: View
  readonly #monitors: ObjectMonitors
  readonly #handlers: CountHandlers
  /** The resources that quotas have needed. One that is not served has no monitor. */
  readonly #needed = new Map<string, ObjectMonitor | undefined>()
  #served: ReadonlyMap<string, DiscoveredResource> | undefined
  /** The latest discovery. Each waits for the previous one, so that an older result cannot replace a newer one. */
  #discovery: Promise<void> | undefined

  constructor(view: View, monitors: ObjectMonitors, handlers: CountHandlers) {
    this.#view = view
    this.#monitors = monitors
    this.#handlers = handlers
    view.signal.addEventListener('abort', () => this.#needed.forEach((monitor) => monitor?.close()), { once: true })
  }

  /** Returns the objects in the namespace, or undefined if the resource is not served. */
  async objects(of: { readonly group: string; readonly resource: string }, namespace: string): Promise<readonly KubeObject[] | undefined> {
    if (!this.#discovery) this.#followDiscovery()
    if (!this.#served) await this.#discover()
    this.#view.signal.throwIfAborted()
    const name = nameOf(of)
    const resource = this.#served?.get(name)
    if (!this.#needed.has(name)) this.#needed.set(name, resource && this.#watch(resource))
    const monitor = this.#needed.get(name)
    if (!monitor) return undefined
    await monitor.settled
    return monitor.informer.synced ? monitor.informer.lister.list(namespace) : this.objects(of, namespace)
  }

  #followDiscovery(): void {
    const { logger, signal } = this.#view
    const soon = scheduleDiscovery(this.#view, () => {
      this.#discover().catch((error: unknown) => {
        if (!signal.aborted) logger.warn(warning('API discovery failed, keeping the current watches', retried), { error: messageOf(error) })
      })
    })
    const { informer } = this.#monitors.open(resources.customResourceDefinitions, this.#view)
    informer.addHandler({ onAdd: soon, onUpdate: soon, onDelete: soon })
  }

  #discover(): Promise<void> {
    const run = async (): Promise<void> => this.#setServed((await discover(this.#view.client)).preferred)
    this.#discovery = this.#discovery?.then(run, run) ?? run()
    return this.#discovery
  }

  #setServed(preferred: readonly DiscoveredResource[]): void {
    const countable = preferred.filter((of) => of.namespaced && supports(of, 'create', 'delete', 'list', 'watch'))
    const served = new Map(countable.map((of) => [nameOf(of), of]))
    const changed = [...this.#needed].filter(([name]) => served.get(name)?.version !== this.#served?.get(name)?.version)
    this.#served = served
    for (const [name, monitor] of changed) {
      this.#needed.delete(name)
      monitor?.close()
    }
    if (changed.length > 0) this.#handlers.onResourceChange()
  }

  #watch(of: DiscoveredResource): ObjectMonitor {
    const monitor = this.#monitors.open(of, this.#view)
    monitor.informer.addHandler({
      onAdd: ({ metadata }, initial) => initial || this.#handlers.onObjectChange(metadata.namespace ?? '', 'add'),
      onDelete: ({ metadata }) => this.#handlers.onObjectChange(metadata.namespace ?? '', 'delete'),
    })
    return monitor
  }
}

function nameOf({ group, resource }: { readonly group: string; readonly resource: string }): string {
  return `${resource}.${group}`
}
