/** Runs the same work on this build, on the previous release and on the upstream components. */
import { command, rounded } from './processes.js'
import { releaseCommand } from './release.js'
import { type Figures, report, type Rows } from './report.js'
import { missedStatus } from './results/format.js'
import { record } from './results/record.js'
import { setting } from './settings.js'

type Round<Key extends string> = () => Promise<Figures<Key>>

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
  const release = await releaseCommand()
  await compare(rows, { Quorate: () => quorate(command), release: release ? () => quorate(release) : undefined, upstream })
}

/** The sides take turns, so that a change in the speed of the host affects all. ROUNDS sets the number of turns. */
export async function compare<Key extends string>(rows: Rows<Key>, sides: Sides<Key>): Promise<void> {
  const rounds = setting('ROUNDS', 3)
  const results: Record<keyof Sides<Key>, Figures<Key>[]> = { Quorate: [], release: [], upstream: [] }
  for (let round = 1; round <= rounds; round++) {
    for (const side of ['Quorate', 'release', 'upstream'] as const) {
      const figures = await sides[side]?.()
      if (!figures) continue
      results[side].push(figures)
      const values = (Object.keys(rows) as Key[]).map((key) => `${key}=${rounded(figures[key])}`)
      console.error(`round ${round} of ${rounds}, ${side}: ${values.join(' ')}`)
    }
  }
  for (const key of Object.keys(rows) as Key[]) {
    const [name, unit] = rows[key]
    const values = (side: keyof Sides<Key>): number[] => results[side].map((figures) => figures[key])
    record(name, values('Quorate'), unit)
    if (sides.upstream) record(name, values('upstream'), unit, 'Upstream')
  }
  const { lines, losses } = report(rows, results)
  console.log(`Medians of ${rounds} ${rounds === 1 ? 'round' : 'rounds'}. A ratio above 1 means that this build is ahead.`)
  for (const line of lines) console.log(line)
  for (const name of losses) console.log(`FAILED: "${name}" is more than 10% worse than in the release. Raise ROUNDS to rule out noise.`)
  if (losses.length > 0) process.exitCode ??= missedStatus
}
