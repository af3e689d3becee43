/** Diagnoses logs that come without the objects of their cluster. */
import type { Check } from '../../findings/check.js'
import { distinctBy } from '../../objects/workloads.js'
import { isFailure } from './course.js'
import { findingOf } from './log-finding.js'
import { type Reading, readingOf } from './reading.js'
import type { SavedStream } from './saved-texts.js'

/** A container that fails restarts at least every five minutes, so an older log belongs to one that is gone. */
const abandonedMs = 10 * 60_000

export const plainLogs: Check<readonly SavedStream[]> = {
  id: 'plain-logs',
  area: 'control-plane',
  title: "errors in journals, container logs and kubeadm's output that are passed to --from",
  explanation: {
    reads: 'The files of --from that hold logs instead of objects.',
    manually: 'Find the error with which the last run of the program ended, and then the errors just before it.',
    commands: ['journalctl -u kubelet -n 100 --no-pager', 'crictl ps -a', 'crictl logs CONTAINER'],
  },
  run(streams) {
    // Only the files of a container runtime have times that can be compared, because other logs may use a local time zone.
    const takenMs = Math.max(...streams.map(({ container, lines }) => (container && lines.at(-1)?.ms) || 0))
    const logs = streams.flatMap((stream) => readLog(stream, takenMs) ?? []).toSorted((a, b) => b.reading.weight - a.reading.weight)
    const componentFails = logs.some(({ stream, reading }) => isFailure(reading.course) && !isOtherService(stream))
    const findings = logs.map(({ stream, reading }, at) => {
      const isBackground = stream.isBackground || (componentFails && isOtherService(stream))
      const finding = findingOf({ ...stream, isBackground }, reading)
      return { ...finding, precedence: logs.length - at, ...(at === 0 && stream.isNamed ? { isDecisive: true as const } : {}) }
    })
    return distinctBy(findings, ({ cause, message, isObservation }) => `${cause} ${message} ${isObservation}`)
  },
}

/** The journal of a host also has the errors of sshd, cron and the kernel. */
const isOtherService = ({ program, writer }: SavedStream): boolean => program !== undefined && writer === 'application'

interface ReadLog {
  readonly stream: SavedStream
  readonly reading: Reading
}

function readLog(stream: SavedStream, takenMs: number): ReadLog | undefined {
  const endMs = stream.container ? takenMs : undefined
  const reading = readingOf(stream, endMs)
  if (!reading) return undefined
  const isAbandoned = endMs !== undefined && endMs - (stream.lines.at(-1)?.ms ?? 0) > abandonedMs
  const course = isAbandoned ? 'past' : reading.course
  // Every long log has errors, so those that do no harm now matter only if the user asks about this file.
  const isNoise = !stream.isNamed && (!isFailure(course) || (stream.isBackground && course !== 'exited' && !reading.isCertain))
  return isNoise ? undefined : { stream, reading: { ...reading, course } }
}
