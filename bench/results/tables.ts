/** Formats recorded figures as Markdown. */
import { median } from '../processes.js'
import { advantage } from '../report.js'
import type { Figure, Measurements, Run, Runs, Value } from './format.js'

const unitSuffixes: Readonly<Record<string, string>> = { '/s': ' per second', '% of a core': '% of one core', times: '', nodes: '' }

const withUnit = (number: string, unit: string): string => number + (unitSuffixes[unit] ?? ` ${unit}`)

/** Returns the text with a capital letter and thousands separators. */
const label = (text: string): string => text.replace(/^./, (first) => first.toUpperCase()).replace(/\B(?=(\d{3})+\b)/g, ',')

function formatNumber(value: number, unit: string): string {
  if (unit === 'times' || (value > 0 && value < 1)) return value.toFixed(2)
  return value.toLocaleString('en-US', { maximumFractionDigits: value < 20 ? 1 : 0 })
}

export function medianValue(value: Value): number {
  return 'published' in value ? Number(value.published.replaceAll(',', '')) : median(value)
}

export function formatMedian(value: Value, unit: string): string {
  return withUnit('published' in value ? value.published : formatNumber(median(value), unit), unit)
}

/** Returns the lowest and the highest round, or undefined if they are unknown or print the same. */
export function formatRange(value: Value, unit: string): string | undefined {
  if ('published' in value) return value.range
  const [low, high] = [Math.min(...value), Math.max(...value)].map((each) => formatNumber(each, unit))
  return low === high ? undefined : `${low} to ${high}`
}

function formatCell(value: Value | undefined, unit: string): string {
  if (!value) return ''
  const range = formatRange(value, unit)
  return formatMedian(value, unit) + (range ? ` (${range})` : '')
}

/** Returns a column's ratio to upstream, or an empty string if either was not measured. */
function formatRatio({ unit, columns }: Figure, heading: string): string {
  const [value, upstream] = [columns[heading], columns['Upstream']]
  return value && upstream ? advantage(medianValue(value), medianValue(upstream), unit).toFixed(1) : ''
}

export function columnHeadings({ figures }: Measurements): string[] {
  return [...new Set(Object.values(figures).flatMap(({ columns }) => Object.keys(columns)))]
}

export function markdownTable(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`
  return [line(headings), `|---|${'--:|'.repeat(headings.length - 1)}`, ...rows.map(line)].join('\n')
}

/** Returns the table of all figures of a run. It leaves out empty columns. */
export function figureTable(run: Run): string {
  type Column = readonly [heading: string, cell: (figure: Figure) => string]
  const figures = Object.entries(run.figures)
  const all: Column[] = [
    ...columnHeadings(run).map((heading): Column => [heading, ({ columns, unit }) => formatCell(columns[heading], unit)]),
    ['Ratio', (figure) => formatRatio(figure, 'Quorate')],
    ["Release's ratio", (figure) => formatRatio(figure, 'Release')],
    ['Requirement', ({ limit, unit }) => (limit ? withUnit(label(limit), unit) : '')],
  ]
  const shown = all.filter(([, cell]) => figures.some(([, figure]) => cell(figure)))
  const rows = figures.map(([name, figure]) => [label(name), ...shown.map(([, cell]) => cell(figure))])
  return markdownTable(['Measurement', ...shown.map(([heading]) => label(heading))], rows) + (run.note ? `\n\n${run.note}` : '')
}

/** Returns a list of the machines, with the commits and the benchmarks that ran on each. */
export function sourceList(runs: Runs): string {
  const machines: Record<string, Record<string, string[]>> = {}
  for (const [name, { machine, node, commit, release, imported, settings }] of Object.entries(runs)) {
    const host = `${machine.cores} cores of \`${machine.cpu}\`, ${machine.memoryGiB} GiB, ${machine.system}, Node.js ${node}`
    const commits = `${imported ? 'Imported from' : 'Measured at'} \`${commit}\`${release ? ` against the release \`${release}\`` : ''}`
    const source = `${commits}${settings['ROUNDS'] ? `, ${settings['ROUNDS']} rounds` : ''}`
    machines[host] ??= {}
    machines[host][source] = [...(machines[host][source] ?? []), `\`${name}\``]
  }
  return Object.entries(machines)
    .flatMap(([host, sources]) => [`- ${host}`, ...Object.entries(sources).map(([source, names]) => `  - ${source}: ${names.join(', ')}`)])
    .join('\n')
}
