/** Separates a line from the prefix that the journal, a container runtime or kubectl has put before it. */
import { asCriLogLine } from '../../../base/docker-log.js'
import { lineTime } from '../line-time.js'
import { asKlogText } from '../../logs/json-log.js'
import { bounded } from '../../logs/facts.js'
import type { TimedLine } from '../../reads/logs.js'
import { journalTime } from './lines.js'
import { componentOfTag, isDistributionService } from './writers.js'

export interface JournalLine extends TimedLine {
  /** The program that wrote the line. For a line of systemd, it is the service that the line is about. */
  readonly program: string
  readonly node: string | undefined
}

const journalHead = new RegExp(
  String.raw`^\s*(?<time>${journalTime}) +(?:(?<node>[^\s:]+) )?(?<tag>[\w.@-]+)(?<pid>\[\d+\])?: ?(?<logged>.*)`,
)
/** People often cut off the time and the host. Without a process ID, only these two names are no start of a message. */
const bareHead = /^\s*(?<tag>[\w.@-]+(?=\[)|kubelet|systemd)(?<pid>\[\d+\])?: (?<logged>.*)/
/** The prefixes of `kubectl logs --prefix` and Docker Compose, and then those of `--timestamps` and the CRI's files. */
const containerHead = /^(?:\[pod\/\S+\] |[\w-]+ +\| )?(?:(?<time>\d{4}-\d\d-\d\dT[\d:]{8}\.\d+(?:Z|[+-][\d:]+)) (?:std(?:out|err) [FP] )?)?/
/** Only the intervals between lines matter, so a time without a year gets a leap year, in which every date exists. */
const leapYearMs = Date.UTC(2_032, 11, 30)

const msIn = (text: string): number => lineTime(text, leapYearMs)?.ms ?? 0

/** k0s logs each line of its components as information, whatever the line's own level. */
const supervised = /^time="[^"]+" level=info msg="(?<inner>[EFIW]\d{4} .*)" component=\S+ stream=std\w+$/

const withoutSupervisor = (line: string): string => supervised.exec(line)?.groups?.inner?.replace(/\\(["\\])/g, '$1') ?? line

/** Returns undefined for a line that is not in the format of the journal or syslog. */
export function journalLine(raw: string): JournalLine | undefined {
  const { time = '', node, tag = '', pid, logged = '' } = (journalHead.exec(raw) ?? bareHead.exec(raw))?.groups ?? {}
  // Without a process ID, a word before a colon can as well be the start of a message.
  if (!pid && !componentOfTag(tag) && tag !== 'systemd' && tag !== 'kernel') return undefined
  if (!time && !componentOfTag(tag) && !isDistributionService(tag) && tag !== 'systemd') return undefined
  const text = asKlogText(withoutSupervisor(logged))
  const unit = tag === 'systemd' ? /(?:snap\.)?([\w@.-]+)\.service\b/.exec(bounded(text))?.[1] : undefined
  return { ms: msIn(time) || msIn(text), text, node, program: unit ?? tag }
}

export function containerLine(raw: string): TimedLine {
  const line = asCriLogLine(raw)
  const head = containerHead.exec(line)
  const text = asKlogText(withoutSupervisor(line.slice(head?.[0].length)))
  return { ms: Date.parse(head?.groups?.time ?? '') || msIn(text), text }
}
