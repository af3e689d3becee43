/** One Lease in memory, with a record of the requests for it. */
import { StatusError } from '../../../api/status.js'
import type { Lease } from '../../../api/types/coordination-v1.js'
import type { VirtualClock } from '../../../base/virtual-clock.js'
import type { Client } from '../../../client/client.js'

interface RequestOptions {
  readonly signal: AbortSignal
  readonly resourceVersion?: string
}

export const statusError = (reason: string) => new StatusError({ kind: 'Status', reason })

export class StoredLease {
  lease: Lease | undefined
  readonly requests: string[] = []
  readonly signals: AbortSignal[] = []
  readError: Error | undefined
  writeError: Error | undefined
  /** Like an in-process transport, a delayed request ignores its signal. */
  delaysMs = { read: 0, write: 0 }
  /** A node that renews the Lease before every read. */
  renewer: string | undefined
  #version = 0
  readonly #clock: VirtualClock

  constructor(clock: VirtualClock) {
    this.#clock = clock
  }

  get holder(): string | undefined {
    return this.lease?.spec?.holderIdentity
  }

  setHolder(holderIdentity: string): void {
    this.#store({ metadata: {}, spec: { holderIdentity, leaseTransitions: this.#version } })
  }

  client(): Client {
    const leases = {
      get: async (namespace: string, name: string, { signal, resourceVersion }: RequestOptions) => {
        await this.#receive(resourceVersion === '0' ? 'cached get' : 'get', signal, this.delaysMs.read, this.readError)
        if (this.renewer) this.setHolder(this.renewer)
        if (!this.lease || `${namespace}/${name}` !== 'kube-system/quorate-virtual-ip') throw statusError('NotFound')
        return this.lease
      },
      create: async (lease: Lease, { signal }: RequestOptions) => {
        await this.#receive('create', signal, this.delaysMs.write, this.writeError)
        if (this.lease) throw statusError('AlreadyExists')
        return this.#store(lease)
      },
      update: async (lease: Lease, { signal }: RequestOptions) => {
        await this.#receive('update', signal, this.delaysMs.write, this.writeError)
        if (lease.metadata.resourceVersion !== this.lease?.metadata.resourceVersion) throw statusError('Conflict')
        return this.#store(lease)
      },
    }
    return { resource: () => leases } as unknown as Client
  }

  async #receive(verb: string, signal: AbortSignal, delayMs: number, error: Error | undefined): Promise<void> {
    this.requests.push(verb)
    this.signals.push(signal)
    if (delayMs > 0) await this.#clock.sleep(delayMs)
    if (error) throw error
  }

  #store(lease: Lease): Lease {
    this.lease = { ...lease, metadata: { ...lease.metadata, resourceVersion: String(++this.#version) } }
    return this.lease
  }
}
