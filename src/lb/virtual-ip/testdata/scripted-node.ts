/** Runs the virtual IP on one node, whose every observation a test sets. The node decides at each multiple of 500 ms as a holder. */
import { type Logger, silentLogger } from '../../../base/logger.js'
import { seededRandom } from '../../../base/random.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { LinkAddress } from '../address.js'
import type { Health } from '../health.js'
import type { Verdict } from '../new-client.js'
import { holdVirtualIp, type VirtualIp } from '../virtual-ip.js'
import { defaultTimes } from './default-times.js'
import { StoredLease, statusError } from './stored-lease.js'

export class ScriptedNode {
  readonly clock = new VirtualClock()
  readonly stored = new StoredLease(this.clock)
  readonly health: Record<'own' | 'holder' | 'peers', Health> = { own: 'ready', holder: 'silent', peers: 'ready' }
  readonly verdicts: Record<'own' | 'holder', Verdict | 'hangs'> = { own: 'accepted', holder: 'accepted' }
  readonly warnings: string[] = []
  readonly errors: string[] = []
  isAlone = false
  isAssigned = false
  /** The MAC address that responds to ARP requests. This node's is 'm'. */
  occupant: string | undefined
  /** The MAC address of a host that announces the address all the time. */
  rival: string | undefined
  /** The delay of the holder's next decision. */
  stallMs = 0
  /** The operation on the address that fails. */
  failing: string | undefined
  /** The value of every random number. */
  draw = 0.5
  readonly #events: { readonly name: string; readonly atMs: number }[] = []

  /** Returns the times of an operation on the address, such as 'hold 8', or of a check, such as 'connect own'. */
  timesOf(name: string): number[] {
    return this.#events.filter((event) => event.name === name).map(({ atMs }) => atMs)
  }

  rejectWrites(): void {
    this.stored.writeError = statusError('InternalError')
  }

  /** Advances the clock until the node has the address or does not, and returns the time then. Returns undefined after `limitMs`. */
  async until(state: 'held' | 'dropped', limitMs = 12_000): Promise<number | undefined> {
    const endMs = this.clock.monotonic() + limitMs
    await this.clock.advance(0)
    while (this.isAssigned !== (state === 'held')) {
      const waitMs = (this.clock.nextDue() ?? Number.POSITIVE_INFINITY) - this.clock.now()
      if (this.clock.monotonic() + waitMs > endMs) return this.advanceTo(endMs).then(() => undefined)
      await this.clock.advance(waitMs)
    }
    return this.clock.monotonic()
  }

  advanceTo(atMs: number): Promise<void> {
    return this.clock.advance(atMs - this.clock.monotonic())
  }

  start(): VirtualIp {
    const check = (name: keyof ScriptedNode['health']) => async () => {
      this.#record(`check ${name}`)
      return this.health[name]
    }
    const connect = (name: keyof ScriptedNode['verdicts']) => async () => {
      this.#record(`connect ${name}`)
      const verdict = this.verdicts[name]
      return verdict === 'hangs' ? this.clock.sleep(4_000).then((): Verdict => 'unknown') : verdict
    }
    const logger: Logger = { ...silentLogger, warn: (text) => void this.warnings.push(text), error: (text) => void this.errors.push(text) }
    return holdVirtualIp({
      ...defaultTimes,
      clock: this.clock,
      random: { ...seededRandom(1), next: () => this.draw },
      logger,
      client: this.stored.client(),
      identity: 'this',
      isAlone: () => this.isAlone,
      address: this.#address(),
      checks: { own: check('own'), holder: check('holder'), peers: check('peers') },
      newClientChecks: { own: connect('own'), holder: connect('holder') },
    })
  }

  #record(name: string): void {
    this.#events.push({ name, atMs: this.clock.monotonic() })
    // A loop that never waits would otherwise hang the test.
    if (this.#events.length > 20_000) this.failing = name
    if (this.failing === name) throw new Error(`${name} failed`)
  }

  #address(): LinkAddress {
    return {
      mac: 'm',
      findLink: async () => this.#record('find link'),
      isAssigned: async () => this.isAssigned,
      hold: async (seconds) => {
        this.#record(`hold ${seconds}`)
        this.isAssigned = true
      },
      drop: async () => {
        this.#record('drop')
        this.isAssigned = false
      },
      announce: async () => this.#record('announce'),
      listen: async () => this.#record('listen'),
      heard: async () => {
        this.#record('decide')
        const { stallMs } = this
        this.stallMs = 0
        if (stallMs > 0) await this.clock.sleep(stallMs)
        return this.rival
      },
      findOccupant: async () => {
        this.#record('search')
        return this.occupant
      },
    }
  }
}
