/** Prints the medians of a comparison side by side, and finds the losses against the previous release. */
import { figureLine, median, rounded } from './processes.js'

/** For a rate, more is better. For the other units, less is better. */
type Unit = '/s' | 's' | 'MiB' | '% of a core'

export type Rows<Key extends string> = Readonly<Record<Key, readonly [name: string, unit: Unit]>>
export type Figures<Key extends string> = Readonly<Record<Key, number>>

/** The figures of each round. A side that did not run has none. */
export type Results<Key extends string> = Readonly<Record<'Quorate' | 'release' | 'upstream', readonly Figures<Key>[]>>

export interface Report {
  readonly lines: readonly string[]
  /** The names of the rows whose best round is more than 10% worse than the release's worst round. */
  readonly losses: readonly string[]
}

const lossMax = 0.1

/** Returns how many times better `value` is than `peer`. */
export function advantage(value: number, peer: number, unit: string): number {
  return unit === '/s' ? value / peer : peer / value
}

/** Returns whether the rounds are worse beyond their spread. Without a margin, three rounds of equal builds would lose one row in 20. */
function isLoss(rounds: readonly number[], release: readonly number[], unit: Unit): boolean {
  if (release.length < 2) return false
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
    return [figureLine(name, medianOf('Quorate'), unit.padEnd(11)), ...cells].join('  ').trimEnd()
  })
  return { lines, losses }
}
