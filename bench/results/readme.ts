/** The README's table, which compares a few of Quorate's medians with those of its peers. */
import type { Run, Runs } from './format.js'
import { formatMedian, markdownTable } from './tables.js'
import { measuredVersion } from './versions.js'

interface Row {
  readonly title: string
  readonly benchmark: string
  readonly figure: string
  readonly peer: string
}

const kwok = 'Kubernetes with kwok'
const kind = 'kind, locally built image'

const rows: readonly Row[] = [
  { title: 'First simulated app, with three etcd members each', benchmark: 'up-stacked', figure: 'first app Available', peer: kwok },
  { title: "First simulated app, with Quorate's single-process store", benchmark: 'up', figure: 'first app Available', peer: kwok },
  { title: 'Idle memory of that cluster', benchmark: 'idle', figure: 'idle memory', peer: kwok },
  {
    title: 'CPU time for each object of a request (geometric mean of all kinds), with that store versus etcd',
    benchmark: 'api-server',
    figure: 'geometric mean',
    peer: 'kube-apiserver',
  },
  { title: 'First real pod, on one compact node', benchmark: 'kind', figure: 'first pod answers', peer: kind },
  { title: 'Idle memory of that node', benchmark: 'kind', figure: 'idle memory', peer: kind },
]

function medianOf(run: Run, name: string, column: string): string {
  const figure = run.figures[name]
  const rounds = figure?.columns[column]
  if (!rounds) throw new Error(`The README needs "${name}" for ${column}. If that figure was renamed, update bench/results/readme.ts.`)
  return formatMedian(rounds, figure.unit)
}

/** Leaves out the rows of a benchmark that has no published run, so that the others can be published before it. */
export function readmeTable(runs: Runs): string {
  const cells = rows.flatMap(({ title, benchmark, figure, peer }) => {
    const run = runs[benchmark]
    if (!run) return []
    return [[title, medianOf(run, figure, 'Quorate'), `${peer}: ${medianOf(run, figure, 'Upstream')}`]]
  })
  const versions = new Set(rows.flatMap(({ benchmark }) => runs[benchmark] ?? []).map(measuredVersion))
  return markdownTable(['Measurement', `Quorate ${[...versions].join(' or ')}`, 'Peer'], cells)
}
