/** Publishes a run only if it is complete and repeatable. It cannot detect that the machine was busy. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defaultRounds } from '../selection.js'
import { missedStatus, readRuns, resultsFile, type Run, serializeRuns } from './format.js'
import { pages, withFigures } from './pages.js'
import { columnHeadings } from './tables.js'

export interface Attempt {
  readonly run: Run
  /** The benchmark's exit status, or null if a signal ended it. */
  readonly status: number | null
  /** True if the code was that of `run.commit` before and after the run. */
  readonly isCommitted: boolean
  readonly env: NodeJS.ProcessEnv
}

/** These variables change the work, or the programs that do it. */
const overrides = [
  'NODES',
  'PODS',
  'IDLE_SECONDS',
  'FAULT_SECONDS',
  'SIDE',
  'SCENARIO',
  'KINDS',
  'UPSTREAM',
  'BENCH_NODE_FLAGS',
  'KUBEBUILDER_ASSETS',
  'ETCD_QUOTA_BACKEND_BYTES',
  'QUORATE_V8_TUNING',
]
const measuredNode = 24

/** Returns the reason why figures from this version of Node.js are not published, or undefined if they are. */
export function platformObstacle(node: string): string | undefined {
  return node.startsWith(`${measuredNode}.`) ? undefined : `the measured platform is Node.js ${measuredNode}, not ${node}`
}

/** Returns the published columns that the run lacks. */
function missingColumns(run: Run, published: Run | undefined): string[] {
  const headings = published ? columnHeadings(published) : []
  return headings.filter((heading) => !columnHeadings(run).includes(heading))
}

function findObstacles({ run, status, isCommitted, env }: Attempt, published: Run | undefined, roundsMin: number): string[] {
  if (status !== 0 && status !== missedStatus) return ['the benchmark did not finish']
  const obstacles = overrides.filter((variable) => env[variable]).map((variable) => `${variable} is set`)
  if (!isCommitted) obstacles.push('the code differs from the commit (see "git status")')
  if ((run.settings['ROUNDS'] ?? roundsMin) < roundsMin) obstacles.push(`ROUNDS is less than ${roundsMin}`)
  const platform = platformObstacle(run.node)
  if (platform) obstacles.push(platform)
  for (const heading of missingColumns(run, published)) obstacles.push(`the column "${heading}" was not measured`)
  const values = Object.values(run.figures).flatMap(({ columns }) => Object.values(columns).flat())
  if (!values.every(Number.isFinite)) obstacles.push('a figure is not a number')
  return obstacles
}

/** Replaces one benchmark in the results file and on the pages. If it returns any reasons against that, it has changed nothing. */
export function publish(root: string, name: string, attempt: Attempt): string[] {
  const before = readRuns(root)
  const isShown = pages.some((page) => readFileSync(join(root, page), 'utf8').includes(`<!-- figures: ${name} -->`))
  if (!isShown) return ['no page has a table for this benchmark']
  const obstacles = findObstacles(attempt, before[name], defaultRounds(name))
  if (obstacles.length > 0) return obstacles
  const runs = { ...before, [name]: attempt.run }
  // Rendering throws if a page needs a figure that the run lacks, so it precedes all writes.
  const rendered = pages.map((page) => ({ page, text: withFigures(readFileSync(join(root, page), 'utf8'), runs) }))
  writeFileSync(join(root, resultsFile), serializeRuns(runs))
  for (const { page, text } of rendered) writeFileSync(join(root, page), text)
  return []
}
