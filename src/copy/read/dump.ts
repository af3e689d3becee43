/** Handles the container logs that `kubectl cluster-info dump` prints between its lists. */
import { decodeText, encodingOf, lineAt, normalizeText } from '../../base/decode-text.js'
import { QuorateError } from '../../base/errors.js'

const startMark = '==== START logs for container '

/** Receives a log, with a key of the form NAMESPACE/POD/CONTAINER. */
export type OnLog = (key: string, log: string) => void

/** Works as `decodeText` does, but accepts any bytes in a dump, because containers can log them. */
export function decodeDump(bytes: Uint8Array, source: string): string {
  try {
    return decodeText(bytes, source)
  } catch (error) {
    const text = new TextDecoder(encodingOf(bytes)).decode(bytes)
    if (!text.includes(startMark)) throw error
    return normalizeText(text)
  }
}

/** Returns the text with empty lines in place of its logs, so that errors still name the right line. */
export function withoutLogs(text: string, source: string, onLog: OnLog | undefined): string {
  if (!text.includes(startMark)) return text
  const starts = new RegExp(`^${startMark}(\\S+) of pod (\\S+) ====`, 'gm')
  const parts: string[] = []
  let from = 0
  for (let start = starts.exec(text); start; start = starts.exec(text)) {
    const [line, container, pod] = start
    const endMark = line.replace('START', 'END')
    const end = text.indexOf(endMark, start.index)
    if (end < 0) throw cutOff(source, `it ends in the log of Pod ${pod}`)
    const log = text.slice(starts.lastIndex + 1, end)
    if (!/^(?:Create log request|Request log) error: /.test(log)) onLog?.(`${pod}/${container}`, log)
    parts.push(text.slice(from, start.index), '\n'.repeat(lineAt(log, log.length)))
    from = starts.lastIndex = end + endMark.length
  }
  return parts.join('') + text.slice(from)
}

/** Returns the error for an export that was interrupted. */
export function cutOff(source: string, sign: string): QuorateError {
  return new QuorateError('BadSource', `${source} is incomplete: ${sign}`, { remedy: 'Export the objects again.' })
}
