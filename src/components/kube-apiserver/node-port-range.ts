import type { PortRange } from '../../apiserver/allocators/port-bitmap.js'
import { FlagError } from '../../component-base/flags/flags.js'

/** Returns the range of --service-node-port-range, which is FIRST-LAST, FIRST+OFFSET or a single port. */
export function nodePortRange(text: string): PortRange {
  const [, start, sign, end = start] = /^(\d+)(?:\s*([-+])\s*(\d+))?$/.exec(text.trim() || '30000-32767') ?? []
  const first = Number(start)
  const last = Number(end) + (sign === '+' ? first : 0)
  if (first <= last && last <= 65535) return { first, last }
  throw new FlagError(
    `--service-node-port-range: ${JSON.stringify(text)} is not a range of ports`,
    'Specify the first and the last port, up to 65535, for example 30000-32767.',
  )
}
