/** Describes a changed field. Every value passes through a `Disclosure`. */
import { hiddenText } from '../credentials/spans.js'
import { isRecord } from '../../base/record.js'
import { type Difference, itemStep, pathText, type Step, unknown } from './differences.js'

/** The parts of one object that a report may show. */
export interface Disclosure {
  /** Returns whether a value is shown. The entries of a list or map that is shown are then checked one by one. */
  showsValue(path: readonly Step[], value: unknown): boolean
  /** Returns whether a path may have this name, key or index of a list's item. */
  showsItem(item: string): boolean
}

/** The disclosure for --show-values. A change never has the values of a Secret. */
export const fullDisclosure: Disclosure = { showsValue: () => true, showsItem: () => true }

const valueMax = 120

/** Returns the path of a field, without the names of items that could be credentials. */
export function fieldText(path: readonly Step[], disclosure: Disclosure): string {
  return pathText(path.map((step) => (typeof step === 'string' || disclosure.showsItem(step.item) ? step : { item: hiddenText })))
}

/** Returns a clause such as `spec.replicas went from 2 to 0`. */
export function differenceText({ path, before, after }: Difference, disclosure: Disclosure): string {
  const field = fieldText(path, disclosure)
  const shown = (value: unknown): string => {
    const text = valueText(path, value, disclosure)
    return text.length > valueMax ? `${text.slice(0, valueMax)} ...` : text
  }
  if (path[0] === 'binaryData') return `${field} was ${after === undefined ? 'removed' : 'changed'}`
  if (after === undefined) return `${field} was removed${before === unknown ? '' : ` (it was ${shown(before)})`}`
  if (after === unknown) return `${field} was ${before === undefined ? 'added' : 'changed'}`
  if (before === undefined) return `${field} was added as ${shown(after)}`
  if (before === unknown) return `${field} was ${isFile(after) ? 'changed' : `set to ${shown(after)}`}`
  if (!isFile(before) || !isFile(after)) return `${field} went from ${shown(before)} to ${shown(after)}`
  const [old = [], now = []] = [before, after].map((text) => text.split('\n'))
  const at = (old.length > now.length ? old : now).findIndex((_, line) => old[line] !== now[line])
  return `line ${at + 1} of ${field} went from ${shown(old[at]?.trim() ?? '')} to ${shown(now[at]?.trim() ?? '')}`
}

const isFile = (value: unknown): value is string => typeof value === 'string' && value.trimEnd().includes('\n')

function valueText(path: readonly Step[], value: unknown, disclosure: Disclosure): string {
  if (!disclosure.showsValue(path, value)) return hiddenText
  const textAt = (step: Step, item: unknown): string => valueText([...path, step], item, disclosure)
  if (Array.isArray(value)) return `[${value.map((item, at) => textAt(itemStep(item, at), item)).join()}]`
  if (!isRecord(value)) return typeof value === 'string' ? JSON.stringify(value) : String(value)
  const entries = Object.entries(value).map(([key, item]) => `${JSON.stringify(key)}:${textAt(key, item)}`)
  return `{${entries.join()}}`
}
