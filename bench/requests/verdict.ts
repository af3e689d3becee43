/** Compares the sides' medians, and checks them against the requirements. */
import { median, rounded } from '../processes.js'
import { check } from '../requirements.js'
import { record } from '../results/record.js'
import type { Cost } from './pass.js'
import type { Round } from './round.js'

export type Pass = 'cold' | 'small' | 'large' | 'bare'

/** The rounds of each side, by its column heading. A side that did not run has none. */
export type Sides = Readonly<Record<'Quorate' | 'Quorate on etcd' | 'Release' | 'Upstream', readonly Round[]>>

const stores = ['Quorate', 'Quorate on etcd'] as const
type Store = (typeof stores)[number]

const cpuRatioMin = 2
const meanRatioMin = 4
const growthMax = 1.5
/** A kind whose target a bare Node.js server misses too may cost this many times as much as that server. */
const overBareMax = 1.25

export const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length)

export const roundsOf = (rounds: readonly Round[], pass: Pass, name: string, measure: keyof Cost = 'cpuUs'): number[] =>
  rounds.flatMap((round) => round[pass].get(name)?.[measure] ?? [])

/** One kind of request on one store. A ratio is upstream's cost divided by Quorate's. */
interface Row {
  readonly name: string
  readonly cpuUs: number
  readonly ratio: Readonly<Record<'cold' | 'small' | 'large', number>>
  /** The lower of the ratios for small and large collections. */
  readonly clockRatio: number
  readonly growth: number
  /** Quorate's CPU time divided by a bare server's, if that server misses the required ratio. */
  readonly overBare: number | undefined
}

function rowOf(sides: Sides, store: Store, name: string): Row {
  const cost = (side: keyof Sides, pass: Pass, measure?: keyof Cost): number => median(roundsOf(sides[side], pass, name, measure))
  const ratio = (pass: Pass, measure?: keyof Cost): number => cost('Upstream', pass, measure) / cost(store, pass, measure)
  const bareUs = cost('Quorate', 'bare')
  const isOutOfReach = Math.min(cost('Upstream', 'small'), cost('Upstream', 'large')) / bareUs < cpuRatioMin
  return {
    name,
    cpuUs: cost(store, 'large'),
    ratio: { cold: ratio('cold'), small: ratio('small'), large: ratio('large') },
    clockRatio: Math.min(ratio('small', 'clockUs'), ratio('large', 'clockUs')),
    growth: cost(store, 'large') / cost(store, 'small'),
    overBare: isOutOfReach ? Math.max(cost(store, 'small'), cost(store, 'large')) / bareUs : undefined,
  }
}

const missesCpu = ({ ratio, overBare }: Row): boolean =>
  Math.min(ratio.small, ratio.large) < cpuRatioMin && (overBare ?? Number.POSITIVE_INFINITY) > overBareMax
const isSlower = ({ clockRatio }: Row): boolean => clockRatio < 1
const grows = ({ growth }: Row): boolean => growth > growthMax

function printRows(store: Store, rows: readonly Row[]): void {
  const line = (name: string, cells: readonly string[]): string => name.padEnd(58) + cells.map((cell) => cell.padStart(8)).join('')
  console.log(line(store, ['CPU µs', 'cold', 'small', 'large', 'clock', 'growth', 'to bare']))
  for (const row of rows) {
    const { name, cpuUs, ratio, clockRatio, growth, overBare } = row
    const ratios = [ratio.cold, ratio.small, ratio.large, clockRatio, growth, overBare].map((value) => value?.toFixed(2) ?? '')
    console.log(line(name, [String(rounded(cpuUs)), ...ratios]) + (missesCpu(row) || isSlower(row) || grows(row) ? '  MISSED' : ''))
  }
}

function checkRows(store: Store, rows: readonly Row[]): void {
  const requirement = (name: string, value: number, unit: string, bound: 'at least' | 'at most', limit: number): void => {
    check(name, value, unit, bound, limit)
    record(name, [value], unit, store, `${bound} ${limit}`)
  }
  const meanOf = (pass: keyof Row['ratio']): number => geometricMean(rows.map(({ ratio }) => ratio[pass]))
  record('mean ratio in the first pass', [meanOf('cold')], 'times', store)
  requirement('mean ratio with small collections', meanOf('small'), 'times', 'at least', meanRatioMin)
  requirement('mean ratio with large collections', meanOf('large'), 'times', 'at least', meanRatioMin)
  requirement("kinds above half of upstream's CPU time", rows.filter(missesCpu).length, 'kinds', 'at most', 0)
  requirement('kinds that are slower by the clock', rows.filter(isSlower).length, 'kinds', 'at most', 0)
  requirement('kinds whose cost grows by more than half', rows.filter(grows).length, 'kinds', 'at most', 0)
}

/** Prints each store's ratios, and makes the benchmark fail if one misses a requirement. */
export function judge(sides: Sides, names: readonly string[]): void {
  for (const store of stores.filter((each) => sides[each].length > 0)) {
    const rows = names.map((name) => rowOf(sides, store, name))
    printRows(store, rows)
    if (sides.Upstream.length > 0) checkRows(store, rows)
  }
}
