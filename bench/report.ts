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
  /** The names of the rows that are more than 10% worse than the release's. */
  readonly losses: readonly string[]
}

const lossMax = 0.1

export function report<Key extends string>(rows: Rows<Key>, results: Results<Key>): Report {
  const losses: string[] = []
  const lines = (Object.keys(rows) as Key[]).map((key) => {
    const [name, unit] = rows[key]
    const medianOf = (side: keyof Results<Key>): number => median(results[side].map((figures) => figures[key]))
    const value = medianOf('Quorate')
    const release = medianOf('release')
    if (unit === '/s' ? value < release * (1 - lossMax) : value > release * (1 + lossMax)) losses.push(name)
    const peers = (['release', 'upstream'] as const)
      .filter((side) => results[side].length > 0)
      .map((side) => {
        const peer = medianOf(side)
        return `  ${side} ${String(rounded(peer)).padStart(7)}  ratio ${(unit === '/s' ? value / peer : peer / value).toFixed(2).padStart(5)}`
      })
    return `${figureLine(name, value, unit.padEnd(11))}${peers.join('')}`.trimEnd()
  })
  return { lines, losses }
}
