/** Records each result as a line of JSON, shows progress, and sums up a run. */
import { appendFileSync, writeFileSync } from 'node:fs'
import type { Diagnosis } from '../../../src/doctor/diagnose.js'
import type { Settings } from './settings.js'
import type { Kept, Mutant, Outcome } from './trial.js'

export const idOf = ({ application, number }: Mutant): string => `${application.name}:${number}`

const targetPercent = 90

export class Report {
  readonly kept: Kept[] = []
  readonly #skipped = { rejected: 0, harmless: 0, 'other content': 0 }
  readonly #startMs = Date.now()
  #falseAlarms = 0
  #errors = 0

  constructor(readonly settings: Settings) {
    writeFileSync(settings.output, '')
  }

  healthy(application: string, when: string, diagnosis: Diagnosis): void {
    this.#write({ outcome: 'healthy', application, when, diagnosis })
    if (diagnosis.causes.length > 0) this.#falseAlarms++
    console.log(`Healthy ${application} (${when}): ${diagnosis.causes[0] ? `FALSE ALARM: ${diagnosis.causes[0].cause}` : 'no cause'}`)
  }

  add(mutant: Mutant, outcome: Outcome): void {
    const line = { id: idOf(mutant), delivery: mutant.delivery, mutation: mutant.mutation }
    if (typeof outcome === 'string') {
      this.#skipped[outcome]++
      this.#write({ outcome, ...line })
      return
    }
    this.kept.push(outcome)
    this.#write({ outcome: 'kept', ...line, ...outcome })
    const { grade, isAllClear, isLate, repair, description } = outcome
    const verdict = `${grade.isRight ? 'right' : isAllClear ? 'ALL CLEAR' : 'WRONG'}${isLate ? ' (late)' : ''}, ${repair.outcome}`
    console.log(
      `[${this.kept.length}/${this.settings.count}, ${this.#seconds()} s] ${line.id} ${line.delivery}: ${verdict}: ${description}`,
    )
  }

  /** Records a mutant that could not be tried. It fails the run. */
  error(mutant: Mutant, message: string): void {
    this.#errors++
    this.#write({ outcome: 'error', id: idOf(mutant), message })
    console.log(`${idOf(mutant)}: ERROR: ${message}`)
  }

  /** Prints the summary, and returns whether the doctor met its target. */
  finish(): boolean {
    const { kept, settings } = this
    const count = (holds: (each: Kept) => boolean): number => kept.filter(holds).length
    const share = (part: number): string => `${part} of ${kept.length} (${((100 * part) / (kept.length || 1)).toFixed(1)}%)`
    const [right, allClear] = [count(({ grade }) => grade.isRight), count(({ isAllClear }) => isAllClear)]
    const repairs = ['recovered', 'no command', 'not recovered'].map((name) => `${count(({ repair }) => repair.outcome === name)} ${name}`)
    console.log(`
Seed ${settings.seed}, applications ${settings.apps.join(', ')}, delivery ${settings.deliveries.join(', ')}, ${this.#seconds()} s
Mutants:               ${kept.length} kept, ${this.#skipped.harmless} harmless, ${this.#skipped['other content']} with only other content, ${this.#skipped.rejected} rejected or without effect, ${this.#errors} errors
First cause is right:  ${share(right)}, ${count(({ grade, isLate }) => grade.isRight && isLate)} of them late
Without the evidence:  ${share(count(({ grade }) => grade.isRightWithoutEvidence))}
No failures found:     ${allClear}
False alarms:          ${this.#falseAlarms}
After the advice:      ${repairs.join(', ')}
Details:               ${settings.output}`)
    const isComplete = settings.only.length > 0 || kept.length === settings.count
    if (!isComplete) console.log(`The run ended with fewer than ${settings.count} mutants.`)
    return isComplete && 100 * right >= targetPercent * kept.length && allClear + this.#falseAlarms + this.#errors === 0
  }

  #seconds(): number {
    return Math.round((Date.now() - this.#startMs) / 1000)
  }

  #write(line: object): void {
    appendFileSync(this.settings.output, `${JSON.stringify(line)}\n`)
  }
}
