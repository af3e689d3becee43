/** Parses the tables of `kubectl get`. */
import { age, isAge } from './ages.js'
import { kindNamed } from './command.js'

export interface Heading {
  readonly columns: readonly string[]
  readonly offsets: readonly number[]
  /** It is undefined if several kinds have these columns. */
  readonly kind: string | undefined
}

export interface Row {
  readonly kind: string | undefined
  readonly name: string
  /** The cells by the names of their columns. A cell that cannot be assigned with certainty is missing. */
  readonly cells: Readonly<Partial<Record<string, string>>>
}

const column = /NOMINATED NODE|READINESS GATES|ACCESS MODES|RECLAIM POLICY|NODE SELECTOR|\S+/g
/** The columns after NAME by which a table shows its kind. */
const signatures: readonly (readonly [kind: string, columns: RegExp])[] = [
  ['Pod', /^READY STATUS(?: RESTARTS|$)/],
  ['Node', /^STATUS (?:ROLES|AGE VERSION)/],
  ['Deployment', /^(?:READY|DESIRED CURRENT) UP-TO-DATE AVAILABLE/],
  ['DaemonSet', /^DESIRED CURRENT READY UP-TO-DATE/],
  ['ReplicaSet', /^DESIRED CURRENT READY AGE/],
  ['Service', /^(?:TYPE )?CLUSTER-IP/],
  ['Endpoints', /^ENDPOINTS AGE/],
  ['PersistentVolumeClaim', /^STATUS VOLUME/],
  ['PersistentVolume', /^CAPACITY ACCESS ?MODES/],
  ['StorageClass', /^PROVISIONER/],
  ['HorizontalPodAutoscaler', /^REFERENCE TARGETS/],
  ['Job', /^(?:STATUS )?COMPLETIONS DURATION/],
]

export function headingOf(text: string): Heading | undefined {
  if (!/^(?:NAMESPACE +)?NAME +[A-Z][A-Z()/ -]+$/.test(text)) return undefined
  const matches = [...text.matchAll(column)]
  const columns = matches.map(([name]) => name)
  const after = columns.slice(columns.indexOf('NAME') + 1).join(' ')
  return { columns, offsets: matches.map(({ index }) => index), kind: signatures.find(([, pattern]) => pattern.test(after))?.[0] }
}

/** A cell has no spaces, except in "3 (5m ago)" and in the targets of an autoscaler. */
const cell = /(?:(?:cpu|memory): )?\S+(?: \(\S+ ago\)| \(default\))?/g
const rowName = /^(?:(?<resource>[a-z][a-z\d.]*)\/)?(?<name>[a-z\d][\w.:-]*)(?: \(default\))?$/
/** The first cells of a row are never empty. */
const leadingCells = 3

/** Returns undefined if the line is not a row under this heading. */
export function rowOf(text: string, heading: Heading): Row | undefined {
  const words = text.match(cell) ?? []
  const isPodRow = heading.kind === 'Pod' && words.slice(1, 3).some((word) => /^\d+\/\d+$/.test(word))
  if (!isPodRow && !(heading.columns.includes('AGE') && words.slice(1).some(isAge))) return undefined
  const values = words.length === heading.columns.length ? words : (alignedCells(text, heading) ?? unambiguous(words, heading))
  const cells = Object.fromEntries(heading.columns.slice(0, values.length).map((name, at) => [name, values[at]]))
  const { resource, name } = rowName.exec(cells.NAME ?? '')?.groups ?? {}
  if (!name || (heading.kind === 'Pod' && !/^\d+\/\d+$/.test(cells.READY ?? ''))) return undefined
  return { kind: resource ? kindNamed(resource) : heading.kind, name, cells }
}

function alignedCells(text: string, { offsets }: Heading): readonly string[] | undefined {
  const isAligned = offsets.slice(1).every((offset) => offset >= text.length || text.slice(offset - 2, offset) === '  ')
  if (!isAligned) return undefined
  return offsets.filter((offset) => offset < text.length).map((offset, at) => text.slice(offset, offsets[at + 1]).trim())
}

/** Without alignment, an empty cell shifts the rest of a row. Only the rows of volumes and their claims have empty cells. */
function unambiguous(words: readonly string[], { kind }: Heading): readonly string[] {
  return kind?.startsWith('PersistentVolume') ? words.slice(0, leadingCells) : words
}

const podRow = new RegExp(String.raw`^(\S+ +)?\S+ +\d+/\d+ +[A-Z][\w:/]+ +\d+(?: \(\S+ ago\))? +${age}( +(?:[\d.a-f:]+|<none>) +\S+)?`)
const nodeRow = new RegExp(String.raw`^\S+ +(?:Not)?Ready(?:,SchedulingDisabled)? +\S+ +${age} +v\d`)

/** Returns the row of a pod or a node that has no heading, as after `grep`. No other output has their shapes. */
export function loneRowOf(text: string): Row | undefined {
  const [isPod, namespace, wide] = podRow.exec(text) ?? []
  const podColumns = `${namespace ? 'NAMESPACE ' : ''}NAME READY STATUS RESTARTS AGE${wide ? ' IP NODE' : ''}`
  const columns = isPod ? podColumns : nodeRow.test(text) && 'NAME STATUS ROLES AGE VERSION'
  const heading = columns ? headingOf(columns) : undefined
  return heading && rowOf(text, heading)
}
