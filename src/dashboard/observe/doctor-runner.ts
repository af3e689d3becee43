/** Decides when to run the doctor. A run lists much of the cluster, so it happens only while a page is open, and sparingly. */
import { messageOf } from '../../base/errors.js'
import type { DoctorReport, DoctorView } from '../model.js'
import type { DashboardSource, DoctorResult } from '../source.js'

/** The pause after a run if the cluster's health has changed since, and if it has not. */
const pauses = { local: { changedMs: 3_000, unchangedMs: 30_000 }, other: { changedMs: 60_000, unchangedMs: 300_000 } }
/** The doctor would compete for the CPU with the first steps of a failover, and report states that last only a moment. */
const afterPowerChangeMs = 2_000

export interface DoctorOccasion {
  readonly isWatched: boolean
  readonly isHidden: boolean
  /** A value that changes when a host or process is started, stopped, paused or partitioned. */
  readonly power: string
  /** A value that changes when the health of nodes, components or pods does, or the endpoints of a Service. */
  readonly health: string
}

export class DoctorRunner {
  view: DoctorView = { state: 'idle' }
  readonly #source: Pick<DashboardSource, 'clock' | 'diagnose' | 'local'>
  readonly #reportOf: (result: DoctorResult) => Omit<DoctorReport, 'atMs'>
  #running: AbortController | undefined
  #last: { readonly endMs: number; readonly tookMs: number; readonly health: string } | undefined
  #power: string | undefined
  #notBeforeMs = 0

  constructor(
    source: Pick<DashboardSource, 'clock' | 'diagnose' | 'local'>,
    reportOf: (result: DoctorResult) => Omit<DoctorReport, 'atMs'>,
  ) {
    this.#source = source
    this.#reportOf = reportOf
  }

  update({ isWatched, isHidden, power, health }: DoctorOccasion): void {
    // A result from during a drill would reveal its cause, and one from before a power change would contradict the map.
    if (isHidden || power !== (this.#power ?? power)) {
      this.cancel()
      this.#last = undefined
      this.#notBeforeMs = this.#source.clock.now() + afterPowerChangeMs
      this.view = { state: isHidden ? 'hidden' : 'running' }
    } else if (isWatched && !this.#running && this.#isDue(health)) void this.#run(health)
    else if (this.view.state === 'hidden') this.view = { state: 'running' }
    this.#power = power
  }

  /** Makes the next update start a run. */
  request(): void {
    this.#last = undefined
  }

  cancel(): void {
    this.#running?.abort()
    this.#running = undefined
  }

  #isDue(health: string): boolean {
    const nowMs = this.#source.clock.now()
    if (!this.#last) return nowMs >= this.#notBeforeMs
    const { changedMs, unchangedMs } = this.#source.local ? pauses.local : pauses.other
    return nowMs - this.#last.endMs >= Math.max(this.#last.tookMs, health === this.#last.health ? unchangedMs : changedMs)
  }

  async #run(health: string): Promise<void> {
    const { clock } = this.#source
    const running = new AbortController()
    const atMs = clock.now()
    this.#running = running
    this.view = { ...this.view, state: 'running' }
    const view = await this.#source.diagnose(running.signal).then(
      (result): DoctorView => ({ state: 'idle', report: { atMs, ...this.#reportOf(result) } }),
      (error: unknown): DoctorView => ({ state: 'idle', error: messageOf(error) }),
    )
    if (running.signal.aborted) return
    this.view = view
    this.#running = undefined
    this.#last = { endMs: clock.now(), tookMs: clock.now() - atMs, health }
  }
}
