/** Converts the lines of --logging-format=json to the text format, which is the only one that the checks match. */
import { isRecord } from '../../base/record.js'
import { jsonIn } from '../objects/parsing.js'

/** Returns any other line unchanged. That includes the JSON of etcd and of most applications, which has a `level`. */
export function asKlogText(line: string): string {
  const entry = line.startsWith('{"ts":') ? jsonIn(line) : undefined
  if (!isRecord(entry) || 'level' in entry) return line
  const { ts, caller, msg, v, err, ...fields } = entry
  const time = new Date(typeof ts === 'number' ? ts : Number.NaN)
  if (Number.isNaN(time.getTime()) || typeof caller !== 'string' || typeof msg !== 'string') return line
  // The format does not mark warnings. Those that the checks look for have an error.
  const severity = v === undefined ? 'E' : err === undefined ? 'I' : 'W'
  const stamp = time.toISOString().replace(/^.*-(\d\d)-(\d\d)T(.*)Z$/, '$1$2 $3')
  const pairs = Object.entries({ ...fields, err }).flatMap(([key, value]) =>
    value === undefined ? [] : ` ${key}=${JSON.stringify(value)}`,
  )
  return `${severity}${stamp}000 1 ${caller}] ${JSON.stringify(msg)}${pairs.join('')}`
}
