/** Prints the medians of a comparison side by side, and finds the losses against the previous release. */
import { type Change, changeOf } from './change.js'
import { figureLine, median, rounded } from './processes.js'

/** For a rate, more is better. For the other units, less is better. */
type Unit = '/s' | 's' | 'µs' | 'MiB' | '% of a core'

export type Rows<Key extends string> = Readonly<Record<Key, readonly [name: string, unit: Unit]>>
export type Figures<Key extends string> = Readonly<Record<Key, number>>

/** The figures of each round. A side that did not run has none. */
export type Results<Key extends string> = Readonly<Record<'Quorate' | 'release' | 'upstream', readonly Figures<Key>[]>>

export interface Report {
  readonly lines: readonly string[]
  /** The names of the rows that are worse than the release's beyond doubt. */
  readonly losses: readonly string[]
}

const lossMax = 0.1
/** It is half of that, because the median of a real loss of 10% is below 10% in every other run. */
const medianLossMax = 0.05

/** Returns how many times better `value` is than `peer`. */
export function advantage(value: number, peer: number, unit: string): number {
  return unit === '/s' ? value / peer : peer / value
}

/** Returns the change in cost since the release, if there are enough rounds. */
export function changeSince(release: readonly number[], rounds: readonly number[], unit: string): Change | undefined {
  return changeOf(release.map((peer, at) => 1 / advantage(rounds[at] ?? Number.NaN, peer, unit)))
}

export function formatChange({ median: middle, low, high }: Change): string {
  const percent = (ratio: number): string => (ratio - 1).toLocaleString('en-US', { style: 'percent', signDisplay: 'exceptZero' })
  return `${percent(middle)} (${percent(low)} to ${percent(high)})`
}

/** Returns whether the rounds are worse beyond their spread. Without a margin, three rounds of equal builds would lose one row in 20. */
export function isLoss(rounds: readonly number[], release: readonly number[], unit: Unit): boolean {
  if (release.length < 2) return false
  const change = changeSince(release, rounds, unit)
  if (change) return change.low > 1 && change.median > 1 + medianLossMax
  if (unit === '/s') return Math.max(...rounds) < Math.min(...release) * (1 - lossMax)
  return Math.min(...rounds) > Math.max(...release) * (1 + lossMax)
}

export function report<Key extends string>(rows: Rows<Key>, results: Results<Key>): Report {
  type Side = keyof Results<Key>
  const losses: string[] = []
  const peers = (['release', 'upstream'] as const).filter((side) => results[side].length > 0)
  const lines = (Object.keys(rows) as Key[]).map((key) => {
    const [name, unit] = rows[key]
    const roundsOf = (side: Side): number[] => results[side].map((figures) => figures[key])
    const medianOf = (side: Side): number => median(roundsOf(side))
    const ratio = (side: Side, peer: Side): string => advantage(medianOf(side), medianOf(peer), unit).toFixed(2).padStart(5)
    if (isLoss(roundsOf('Quorate'), roundsOf('release'), unit)) losses.push(name)
    const cells = peers.map((peer) => `${peer} ${String(rounded(medianOf(peer))).padStart(7)}  ratio ${ratio('Quorate', peer)}`)
    if (peers.length === 2) cells.push(`release against upstream ${ratio('release', 'upstream')}`)
    const change = changeSince(roundsOf('release'), roundsOf('Quorate'), unit)
    if (change) cells.push(`change in cost ${formatChange(change)}`)
    return [figureLine(name, medianOf('Quorate'), unit.padEnd(11)), ...cells].join('  ').trimEnd()
  })
  return { lines, losses }
}
