/** Formats recorded figures as Markdown. */
import { median } from '../processes.js'
import { advantage, changeSince, formatChange } from '../report.js'
import type { Figure, Measurements, Rounds, Run, Runs } from './format.js'
import type { Peer } from './peers.js'

const unitSuffixes: Readonly<Record<string, string>> = { '/s': ' per second', '% of a core': '% of one core', times: '', nodes: '' }

const withUnit = (number: string, unit: string): string => number + (unitSuffixes[unit] ?? ` ${unit}`)

/** Returns the text with a capital letter and thousands separators. */
const label = (text: string): string => text.replace(/^./, (first) => first.toUpperCase()).replace(/\B(?=(\d{3})+\b)/g, ',')

function formatNumber(value: number, unit: string): string {
  if (unit === 'times' || (value > 0 && value < 1)) return value.toFixed(2)
  return value.toLocaleString('en-US', { maximumFractionDigits: value < 20 ? 1 : 0 })
}

export function formatMedian(rounds: Rounds, unit: string): string {
  return withUnit(formatNumber(median(rounds), unit), unit)
}

/** Returns the median, with the lowest and the highest round unless they print the same. */
function formatCell(rounds: Rounds | undefined, unit: string): string {
  if (!rounds) return ''
  const [low, high] = [Math.min(...rounds), Math.max(...rounds)].map((each) => formatNumber(each, unit))
  return formatMedian(rounds, unit) + (low === high ? '' : ` (${low} to ${high})`)
}

/** Returns a column's ratio to the peer, or undefined if either was not measured. */
function ratioOf({ unit, columns }: Figure, heading: string): number | undefined {
  const [rounds, peer] = [columns[heading], columns['Upstream']]
  return rounds && peer ? advantage(median(rounds), median(peer), unit) : undefined
}

/** States the outcome, because a ratio just below its target is printed as that target. */
function formatTarget(figure: Figure, target: number | undefined): string {
  const ratio = ratioOf(figure, 'Quorate')
  if (ratio === undefined || target === undefined) return ''
  return `${target} (${ratio >= target ? 'met' : 'missed'})`
}

function formatChangeOf({ unit, columns: { Quorate, Release } }: Figure): string {
  const change = Quorate && Release && changeSince(Release, Quorate, unit)
  return change ? formatChange(change) : ''
}

export function columnHeadings({ figures }: Measurements): string[] {
  return [...new Set(Object.values(figures).flatMap(({ columns }) => Object.keys(columns)))]
}

export function markdownTable(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`
  return [line(headings), `|---|${'--:|'.repeat(headings.length - 1)}`, ...rows.map(line)].join('\n')
}

/** Returns the table of all figures of a run. It leaves out empty columns. */
export function figureTable(run: Run, peer: Peer): string {
  type Column = readonly [heading: string, cell: (figure: Figure, name: string) => string]
  const figures = Object.entries(run.figures)
  const titleOf = (heading: string): string => (heading === 'Upstream' ? peer.heading : label(heading))
  const { standing } = peer
  const all: Column[] = [
    ...columnHeadings(run).map((heading): Column => [titleOf(heading), ({ columns, unit }) => formatCell(columns[heading], unit)]),
    standing
      ? ['Result', ({ columns: { Quorate, Upstream } }) => (Quorate && Upstream ? standing(Quorate, Upstream) : '')]
      : ['Ratio', (figure) => ratioOf(figure, 'Quorate')?.toFixed(1) ?? ''],
    ["Release's ratio", (figure) => ratioOf(figure, 'Release')?.toFixed(1) ?? ''],
    ['Change in cost since the release', formatChangeOf],
    ['Required ratio', (figure, name) => formatTarget(figure, peer.targets?.get(name))],
    ['Requirement', ({ limit, unit }) => (limit ? withUnit(label(limit), unit) : '')],
  ]
  const shown = all.filter(([, cell]) => figures.some(([name, figure]) => cell(figure, name)))
  const rows = figures.map(([name, figure]) => [label(name), ...shown.map(([, cell]) => cell(figure, name))])
  return markdownTable(['Measurement', ...shown.map(([heading]) => heading)], rows)
}

/** Returns a list of the machines, with the benchmarks that ran on each. */
export function sourceList(runs: Runs): string {
  const machines: Record<string, string[]> = {}
  for (const [name, { machine, node }] of Object.entries(runs)) {
    const host = `${machine.cores} cores of \`${machine.cpu}\`, ${machine.memoryGiB} GiB, ${machine.system}, Node.js ${node}`
    machines[host] = [...(machines[host] ?? []), `\`${name}\``]
  }
  return Object.entries(machines)
    .map(([host, names]) => `- ${host}: ${names.join(', ')}`)
    .join('\n')
}
