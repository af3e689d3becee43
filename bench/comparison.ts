/** Runs the same work on this build, on the previous release and on the upstream components. */
import { command, rounded } from './processes.js'
import { releaseCommand } from './release.js'
import { type Figures, report, type Rows } from './report.js'
import { missedStatus } from './results/format.js'
import { record } from './results/record.js'
import { setting } from './settings.js'

export type Round<Key extends string> = () => Promise<Figures<Key>>

interface Sides<Key extends string> {
  readonly Quorate: Round<Key>
  readonly release?: Round<Key> | undefined
  readonly upstream?: Round<Key> | undefined
}

/** Calls `quorate` with the command of this build and with that of the previous release. */
export async function compareBuilds<Key extends string>(
  rows: Rows<Key>,
  quorate: (entry: string) => Promise<Figures<Key>>,
  upstream: Round<Key> | undefined,
): Promise<void> {
  const release = releaseCommand
  await compare(rows, { Quorate: () => quorate(command), release: release ? () => quorate(release) : undefined, upstream })
}

/**
 * Returns the figures of each side's rounds. The sides take turns, so that a change in the speed of the host affects all. ROUNDS sets the
 * number of turns.
 */
export async function takeTurns<Key extends string, Side extends string>(
  rows: Rows<Key>,
  sides: Readonly<Record<Side, Round<Key> | undefined>>,
): Promise<Record<Side, Figures<Key>[]>> {
  const rounds = setting('ROUNDS', 3)
  const names = Object.keys(sides) as Side[]
  const results = {} as Record<Side, Figures<Key>[]>
  for (const side of names) results[side] = []
  for (let round = 1; round <= rounds; round++) {
    for (const side of names) {
      const figures = await sides[side]?.()
      if (!figures) continue
      results[side].push(figures)
      const values = (Object.keys(rows) as Key[]).map((key) => `${key}=${rounded(figures[key])}`)
      console.error(`round ${round} of ${rounds}, ${side}: ${values.join(' ')}`)
    }
  }
  return results
}

/** Measures, records and prints all sides, and makes the benchmark fail on a loss against the release. */
export async function compare<Key extends string>(rows: Rows<Key>, { Quorate, release, upstream }: Sides<Key>): Promise<void> {
  const results = await takeTurns(rows, { Quorate, release, upstream })
  for (const key of Object.keys(rows) as Key[]) {
    const [name, unit] = rows[key]
    const values = (side: keyof Sides<Key>): number[] => results[side].map((figures) => figures[key])
    record(name, values('Quorate'), unit)
    if (release) record(name, values('release'), unit, 'Release')
    if (upstream) record(name, values('upstream'), unit, 'Upstream')
  }
  const { lines, losses } = report(rows, results)
  const rounds = results.Quorate.length
  console.log(`Medians of ${rounds} ${rounds === 1 ? 'round' : 'rounds'}. A ratio above 1 means that this build is ahead.`)
  for (const line of lines) console.log(line)
  if (release && rounds === 1) console.log('Losses were not checked, because one round has no spread.')
  for (const name of losses) console.log(`FAILED: "${name}" is worse than in the release, beyond the spread of the rounds.`)
  if (losses.length > 0) process.exitCode ??= missedStatus
}
