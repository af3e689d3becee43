/** Runs the same work on Quorate and on the upstream components, and prints the medians side by side. */
import { figureLine, median, rounded } from './processes.js'
import { setting } from './settings.js'

/** For a rate, more is better. For the other units, less is better. */
type Unit = '/s' | 's' | 'MiB' | '% of a core'

export type Rows<Key extends string> = Readonly<Record<Key, readonly [name: string, unit: Unit]>>
export type Figures<Key extends string> = Readonly<Record<Key, number>>
type Round<Key extends string> = () => Promise<Figures<Key>>

/** The two sides take turns, so that a change in the speed of the host affects both. ROUNDS sets the number of turns. */
export async function compare<Key extends string>(rows: Rows<Key>, quorate: Round<Key>, upstream: Round<Key> | undefined): Promise<void> {
  const rounds = setting('ROUNDS', 3)
  const keys = Object.keys(rows) as Key[]
  const ours: Figures<Key>[] = []
  const theirs: Figures<Key>[] = []
  const run = async (side: string, round: Round<Key>, results: Figures<Key>[]): Promise<void> => {
    const figures = await round()
    results.push(figures)
    console.error(`round ${results.length} of ${rounds}, ${side}: ${keys.map((key) => `${key}=${rounded(figures[key])}`).join(' ')}`)
  }
  for (let round = 0; round < rounds; round++) {
    await run('Quorate', quorate, ours)
    if (upstream) await run('upstream', upstream, theirs)
  }

  console.log(
    `Medians of ${rounds} ${rounds === 1 ? 'round' : 'rounds'}.${upstream ? ' A ratio above 1 means that Quorate is ahead.' : ''}`,
  )
  for (const key of keys) {
    const [name, unit] = rows[key]
    const value = median(ours.map((figures) => figures[key]))
    const peer = median(theirs.map((figures) => figures[key]))
    const ratio = unit === '/s' ? value / peer : peer / value
    const peerColumns = `upstream ${String(rounded(peer)).padStart(7)} ${unit.padEnd(11)}  ratio ${ratio.toFixed(2)}`
    console.log(upstream ? `${figureLine(name, value, unit.padEnd(11))}  ${peerColumns}` : figureLine(name, value, unit))
  }
}
