/** Joins the lines over which klog spreads one value, such as the error of a command. */
import type { TimedLine } from '../../reads/logs.js'

const opening = /^[EFIW]\d{4} .* \w+=<$/
/** The reason is at the start of a value. The rest is usually a stack trace or the input of the command. */
const keptMax = 5

/** klog ends the entry's line with "=<", and indents the lines of the value. */
export function withJoinedValues(lines: readonly TimedLine[]): readonly TimedLine[] {
  const entries: { readonly line: TimedLine; readonly value: string[] }[] = []
  for (const line of lines) {
    const last = entries.at(-1)
    if (last && /^\s/.test(line.text) && opening.test(last.line.text)) last.value.push(line.text.trim())
    else entries.push({ line, value: [] })
  }
  return entries.map(({ line, value }) => {
    const text = value.filter((part) => !part.startsWith('>')).slice(0, keptMax)
    return text.length > 0 ? { ms: line.ms, text: `${line.text.slice(0, -1)}${JSON.stringify(text.join(' '))}` } : line
  })
}
