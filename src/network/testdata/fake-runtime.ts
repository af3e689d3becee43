/** A container runtime whose sandboxes a test adds. */
import type { NodeRuntime, Sandbox } from '../cni/handover.js'

export class FakeRuntime implements NodeRuntime {
  /** The IDs of the sandboxes that were stopped, in order. */
  readonly stopped: string[] = []
  missing: readonly string[] = []
  isDown = false
  onStop: () => void = () => undefined
  readonly #running = new Map<string, Sandbox>()
  readonly #leases = new Set<string>()

  add(id: string, ip: string | undefined, { leased }: { readonly leased: boolean }): void {
    this.#running.set(id, { id, pod: `default/${id}`, ip })
    if (leased) this.#leases.add(id)
  }

  async leases(): Promise<ReadonlySet<string>> {
    return this.#leases
  }

  async sandboxes(): Promise<readonly Sandbox[]> {
    if (this.isDown) throw new Error('the runtime does not respond')
    return [...this.#running.values()]
  }

  async missingPlugins(): Promise<readonly string[]> {
    return this.missing
  }

  async stop({ id }: Sandbox): Promise<void> {
    this.onStop()
    this.stopped.push(id)
    this.#running.delete(id)
    this.#leases.delete(id)
  }
}
