/** Records each result as a line of JSON, shows progress, and sums up a run. */
import { appendFileSync, writeFileSync } from 'node:fs'
import { groupBy } from '../../../src/api/lists.js'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import { firstFailure } from './doctor.js'
import type { Delivery } from './installation.js'
import type { Settings } from './settings.js'
import type { Kept, Mutant, Outcome } from './trial.js'

export const idOf = ({ application, number }: Mutant): string => `${application.name}:${number}`

/** The diagnoses of a healthy subject, with the true clock and with the clock set forward. */
export type Control = Readonly<Record<'now' | 'later', Diagnosis>>

const targetPercent = 85
const misses = { healthy: 'FALSE ALL-CLEAR', inconclusive: 'INCONCLUSIVE', unhealthy: 'WRONG' }

const share = (part: number, all: number): string => `${part} of ${all} (${((100 * part) / (all || 1)).toFixed(1)}%)`
const falseAlarmOf = ({ now, later }: Control): string | undefined => (firstFailure(now) ?? firstFailure(later))?.cause

export class Report {
  readonly kept: (Kept & { readonly delivery: Delivery })[] = []
  /** After the summary, the results of abandoned trials are ignored. */
  isFinished = false
  readonly #controls: (Control & { readonly sort: string })[] = []
  readonly #skipped = { rejected: 0, harmless: 0, 'other content': 0 }
  readonly #startMs = Date.now()
  #errors = 0

  constructor(readonly settings: Settings) {
    writeFileSync(settings.output, '')
  }

  control(sort: string, name: string, control: Control): void {
    this.#controls.push({ sort, ...control })
    const alarm = falseAlarmOf(control)
    this.#record(
      { outcome: 'healthy', sort, name, ...control },
      `Healthy ${sort} (${name}): ${alarm ? `FALSE ALARM: ${alarm}` : control.now.verdict}`,
    )
  }

  add(mutant: Mutant, outcome: Outcome): void {
    const { delivery, mutation } = mutant
    const line = { id: idOf(mutant), delivery, mutation }
    if (typeof outcome === 'string') {
      this.#skipped[outcome]++
      this.#record({ outcome, ...line })
      return
    }
    this.kept.push({ delivery, ...outcome })
    const { grade, diagnosis, isLate, repair, description } = outcome
    const verdict = grade.isStrictlyRight ? 'right' : grade.isRight ? 'ONLY LENIENT' : misses[diagnosis.verdict]
    const notes = [verdict, isLate && 'late', repair?.outcome].filter(Boolean).join(', ')
    const progress = `${delivery} ${this.#keptBy(delivery).length}/${this.settings.count}`
    this.#record({ outcome: 'kept', ...line, ...outcome }, `${progress}, ${line.id}: ${notes}: ${description}`)
  }

  /** Records a step that the harness could not complete. It fails the run. */
  error(id: string, message: string): void {
    this.#errors++
    this.#record({ outcome: 'error', id, message }, `${id}: ERROR: ${message}`)
  }

  /** Prints the summary, and returns whether the doctor met its target. */
  finish(): boolean {
    this.isFinished = true
    const { seed, apps, deliveries, output } = this.settings
    console.log(`\nSeed ${seed}, ${apps.join(', ') || 'backgrounds alone'}, ${this.#seconds()} s`)
    const results = deliveries.map((delivery) => this.#sumUp(delivery))
    for (const [sort, all] of groupBy(this.#controls, (each) => each.sort)) {
      const alarms = all.filter(falseAlarmOf)
      console.log(`Healthy ${sort}
  False alarms:     ${share(alarms.length, all.length)}, ${alarms.filter(({ now }) => !firstFailure(now)).length} of them late
  Inconclusive:     ${all.filter(({ now }) => now.verdict === 'inconclusive').length}`)
    }
    const skipped = Object.entries(this.#skipped).map(([outcome, count]) => `${count} ${outcome}`)
    if (deliveries.length > 0) console.log(`Not counted:        ${skipped.join(', ')}`)
    console.log(`Errors:             ${this.#errors}\nDetails:            ${output}`)
    return results.every(Boolean) && !this.#controls.some(falseAlarmOf) && this.#errors === 0
  }

  /** Prints the figures of one delivery, and returns whether they meet the target. */
  #sumUp(delivery: Delivery): boolean {
    const [kept, { settings }] = [this.#keptBy(delivery), this]
    const count = (holds: (each: Kept) => boolean): number => kept.filter(holds).length
    const [strict, allClear] = [count(({ grade }) => grade.isStrictlyRight), count(({ diagnosis }) => diagnosis.verdict === 'healthy')]
    const isComplete = settings.only.length > 0 || kept.length === settings.count
    console.log(`Delivery ${delivery}${isComplete ? '' : ` (fewer than ${settings.count} mutants)`}
  Strict score:     ${share(strict, kept.length)}, ${count(({ grade, isLate }) => grade.isStrictlyRight && isLate)} of them late
  Lenient score:    ${share(
    count(({ grade }) => grade.isRight),
    kept.length,
  )}
  False all-clears: ${allClear}
  Inconclusive:     ${count(({ diagnosis }) => diagnosis.verdict === 'inconclusive')}`)
    const repairs = ['recovered', 'no command', 'not recovered'].map((name) => `${count(({ repair }) => repair?.outcome === name)} ${name}`)
    if (settings.repairs) console.log(`  After the advice: ${repairs.join(', ')}`)
    return isComplete && 100 * strict >= targetPercent * kept.length && allClear === 0
  }

  #keptBy(delivery: Delivery): Kept[] {
    return this.kept.filter((each) => each.delivery === delivery)
  }

  #seconds(): number {
    return Math.round((Date.now() - this.#startMs) / 1000)
  }

  #record(line: object, progress?: string): void {
    if (this.isFinished) return
    appendFileSync(this.settings.output, `${JSON.stringify(line)}\n`)
    if (progress) console.log(`[${this.#seconds()} s] ${progress}`)
  }
}
