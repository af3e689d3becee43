import { existsSync } from 'node:fs'
import { balancerMessages } from '../../../lb/balancer.js'
import { LogReader } from '../../logs/log-reader.js'

/** Follows the load balancer's log, which is the only place where the balancer reports its own view of the API servers. */
export class BalancerLog {
  readonly #file: string
  readonly #dropped = new Set<string>()
  #reader: LogReader | undefined

  constructor(file: string) {
    this.#file = file
  }

  /** Returns the nodes whose API server gets no new connections. */
  dropped(): string[] {
    if (this.#reader && !this.#reader.isFile(this.#file)) this.close()
    if (!this.#reader && existsSync(this.#file)) this.#reader = new LogReader(this.#file, (line) => line)
    for (const line of this.#reader?.read() ?? []) {
      const [, message, server = ''] = /^[^\]]*\] "([^"]*)"(?: server="([^"]*)")?/.exec(line) ?? []
      if (message === balancerMessages.started) this.#dropped.clear()
      if (message === balancerMessages.dropped) this.#dropped.add(server)
      if (message === balancerMessages.recovered) this.#dropped.delete(server)
    }
    return [...this.#dropped]
  }

  close(): void {
    this.#reader?.close()
    this.#reader = undefined
  }
}
