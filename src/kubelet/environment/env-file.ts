import { RuntimeError } from '../runtime.js'

/**
 * Looks up a key in the file of a fileKeyRef. Entries have the form NAME='value', where the value is literal and can span lines. As in
 * Kubernetes, the search ends at the first entry for the key, and throws for a malformed line before that.
 */
export function envFileValue(text: string, key: string): string | undefined {
  const lines = text.split('\n').map((line) => (line.endsWith('\r') ? line.slice(0, -1) : line))
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index] ?? ''
    if (/^[ \t]*(#|$)/.test(line)) continue
    const equals = line.indexOf('=')
    const name = line.slice(0, equals).replace(/^[ \t]+/, '')
    if (equals < 0 || name === '' || /[ \t]$/.test(name)) throw malformed(index, "expected a name followed directly by '='")
    const { value, lastIndex } = readValue(lines, index, line.slice(equals + 1))
    if (name === key) return value
    index = lastIndex
  }
  return undefined
}

/** As in a shell, a comment needs a blank before it. */
const blanksOrComment = /^[ \t]+(#|$)/

/** Reads the value that begins with `start` in the line at `index`. */
function readValue(lines: readonly string[], index: number, start: string): { value: string; lastIndex: number } {
  if (blanksOrComment.test(start)) return { value: '', lastIndex: index }
  if (!start.startsWith("'")) throw malformed(index, "expected a single quote directly after '='")
  let value = ''
  for (let lastIndex = index; lastIndex < lines.length; lastIndex++) {
    const line = lastIndex === index ? start.slice(1) : (lines[lastIndex] ?? '')
    const quote = line.indexOf("'")
    if (quote < 0) {
      value += `${line}\n`
      continue
    }
    const rest = line.slice(quote + 1)
    if (rest !== '' && !blanksOrComment.test(rest)) throw malformed(lastIndex, 'unexpected content after closing quote')
    return { value: value + line.slice(0, quote), lastIndex }
  }
  throw malformed(index, 'unclosed single quote')
}

/** The message omits the line itself, which may hold a secret. */
function malformed(index: number, reason: string): RuntimeError {
  return new RuntimeError('CreateContainerConfigError', `couldn't parse env file: line ${index + 1}: ${reason}`)
}
