/**
 * Tracks the health of DRA devices (KEP-4680). Each report lists all of a driver's devices, each with a timeout. Without a current report,
 * health is Unknown.
 */
import type { ResourceHealth } from '../../api/types/core-v1.js'
import type { Cancel, Clock } from '../../base/clock.js'
import { type Decoded, int, nested, repeated, sparseMessage, string } from '../../base/proto-messages.js'

export interface HealthCaller {
  /** Yields the messages of a server stream. Throws if the stream breaks. */
  stream(path: string, request: Uint8Array): AsyncIterable<Uint8Array>
}

const identifier = sparseMessage({ poolName: string(1), deviceName: string(2) })
const deviceHealth = sparseMessage({
  device: nested(1, identifier),
  health: int(2),
  lastUpdatedTime: int(3),
  healthCheckTimeoutSeconds: int(4),
  message: string(5),
})
const report = sparseMessage({ devices: repeated(1, deviceHealth) })

interface Known {
  readonly health: string
  readonly message: string
  readonly untilMs: number
}

const names = ['Unknown', 'Healthy', 'Unhealthy']
/** The gRPC status code UNIMPLEMENTED. */
const unimplemented = 12
const defaultSeconds = 30
const retryMs = 5_000
const messageMax = 1_024

export class DeviceHealth {
  readonly #clock: Clock
  readonly #onChange: () => void
  /** The health of each device, by driver and then by "pool/device". */
  readonly #known = new Map<string, ReadonlyMap<string, Known>>()
  readonly #expiries = new Map<string, Cancel>()

  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock
    this.#onChange = onChange
  }

  of(driver: string, pool: string, device: string): Pick<ResourceHealth, 'health' | 'message'> {
    const known = this.#known.get(driver)?.get(`${pool}/${device}`)
    if (!known || known.untilMs <= this.#clock.monotonic()) return { health: 'Unknown' }
    return { health: known.health, ...(known.message ? { message: known.message } : {}) }
  }

  /** Watches a driver's reports until the signal is aborted. It stops if the driver does not implement the service. */
  async follow(driver: string, caller: HealthCaller, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        for await (const bytes of caller.stream('/v1alpha1.DRAResourceHealth/NodeWatchResources', new Uint8Array())) {
          if (signal.aborted) break
          this.#take(driver, report.decode(bytes))
        }
      } catch (error) {
        if ((error as { readonly code?: unknown }).code === unimplemented) return
      }
      this.#forget(driver)
      await this.#clock.sleep(retryMs, signal).catch(() => undefined)
    }
  }

  #take(driver: string, { devices = [] }: Decoded<typeof report>): void {
    const nowMs = this.#clock.monotonic()
    const known = new Map<string, Known>()
    for (const { device, health = 0, healthCheckTimeoutSeconds: seconds = 0, message = '' } of devices)
      known.set(`${device?.poolName ?? ''}/${device?.deviceName ?? ''}`, {
        health: names[health] ?? 'Unknown',
        message: message.length > messageMax ? `${message.slice(0, messageMax - 3)}...` : message,
        untilMs: nowMs + (seconds > 0 ? seconds : defaultSeconds) * 1_000,
      })
    this.#known.set(driver, known)
    this.#expiries.get(driver)?.()
    const firstMs = Math.min(...[...known.values()].map(({ untilMs }) => untilMs))
    if (Number.isFinite(firstMs)) this.#expiries.set(driver, this.#clock.timer(firstMs - nowMs, this.#onChange))
    this.#onChange()
  }

  #forget(driver: string): void {
    this.#expiries.get(driver)?.()
    if (this.#known.delete(driver)) this.#onChange()
  }
}
