/** Redacts a log that was read with timestamps=true. The times would hide indented blocks and other secrets of several lines. */
import { kubeletTime } from '../reads/logs.js'
import type { Treatment } from './treatment.js'

/** Treats the log without the kubelet's times, and then gives each line its time again. */
export function treatTimedLog(log: string, treatment: Treatment): string {
  const times = log.split('\n').map((line) => kubeletTime.exec(line)?.[0] ?? '')
  const lines = log.split('\n').map((line) => line.replace(kubeletTime, ''))
  const treated = treatment.text(lines.join('\n')).split('\n')
  const removed = lines.length - treated.length
  // A secret of several lines shrinks. To find the origin of a later line, search for the line that gives the same text alone.
  const alone = removed > 0 ? lines.map((line) => treatment.text(line)) : []
  let skipped = 0
  const timed = treated.map((line, at) => {
    const origin = alone.indexOf(line, at + skipped)
    if (origin >= 0 && origin <= at + removed) skipped = origin - at
    return (times[at + skipped] ?? '') + line
  })
  return timed.join('\n')
}
