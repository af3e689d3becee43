import { tooManyRequests } from '../../api/status.js'
import { isHealthPath } from '../handler.js'
import type { Admitted, Arrival, FlowControl, Classification } from './flow-control.js'
import { Running, isMutating } from './running.js'

/**
 * Enforces --max-requests-inflight and --max-mutating-requests-inflight when API Priority and Fairness is disabled. Excess requests
 * immediately get 429 with Retry-After. system:masters, health checks and watches are exempt. Zero means no limit.
 */
export class InFlight implements FlowControl {
  readonly #limits: { readonly readOnly: number; readonly mutating: number }
  readonly #running = new Running()

  constructor(limits: { readOnly: number; mutating: number }) {
    this.#limits = limits
  }

  get counts(): { readonly readOnly: number; readonly mutating: number } {
    return this.#running
  }

  classify({ info, user, request }: Arrival): Classification {
    const mutating = isMutating(info)
    const exempt = info.verb === 'watch' || user.groups.includes('system:masters') || isHealthPath(request.path)
    return { marked: (headers) => headers, enter: () => this.#enter(mutating, exempt) }
  }

  idle(): Promise<void> {
    return this.#running.idle()
  }

  #enter(mutating: boolean, exempt: boolean): Admitted {
    const kind = mutating ? 'mutating' : 'readOnly'
    const limit = this.#limits[kind]
    if (!exempt && limit > 0 && this.#running[kind] >= limit) throw tooManyRequests('Too many requests, please try again later.', 1)
    this.#running.begin(mutating)
    return { leave: () => this.#running.end(mutating) }
  }
}
