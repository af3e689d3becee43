/** Collects the logs among the files that hold no objects. */
import type { TextFile } from '../../../copy/read/texts.js'
import { type Distribution, distributionIn } from '../../errors/kinds/distribution.js'
import { errorLinesOf } from '../../logs/error-lines.js'
import { bounded } from '../../logs/facts.js'
import { levelOf } from '../../logs/kinds.js'
import { grouped } from '../../objects/workloads.js'
import { explainLog, linesMax } from '../../errors/components/explain-log.js'
import { pastedLines } from './lines.js'
import { containerStream, type Stream, streamsOf } from './streams.js'
import { originOfPath } from './writers.js'

export interface SavedStream extends Stream {
  /** The name of the file in messages. */
  readonly source: string
  readonly container?: string | undefined
  readonly distribution: Distribution | undefined
  /** It is true if the user passed this file alone, and so asks about it. */
  readonly isNamed: boolean
  /** It is true if nothing else shows that errors in this log do harm, so that they are only observations. */
  readonly isBackground: boolean
  /** It is true if the same text shows a pod that crashes, but not its log. */
  readonly isNextToCrash?: boolean
}

const logName = /\.log\b|journal|(?:^|\/)(?:syslog|messages)\b|[-_.]logs?\.txt$/i
const manifestName = /\.(?:ya?ml|json)$/i

const endMsOf = ({ lines }: Stream): number => lines.at(-1)?.ms ?? 0

export class SavedTexts {
  readonly #streams: SavedStream[] = []
  /** The named files in which no line has a time, a level or an error. */
  readonly unrecognized: string[] = []

  /** Returns whether the file is a log. A file that the user has named always counts as one. */
  readonly read = ({ source, path, text, isNamed }: TextFile): boolean => {
    const { writer, container } = originOfPath(path)
    const isLog = container !== undefined || logName.test(path)
    if (!isNamed && !isLog && (writer === undefined || manifestName.test(path)) && !path.endsWith('.txt')) return false

    const lines = pastedLines(text)
    const all = container ? [containerStream(lines, writer)] : streamsOf(lines, writer)
    const streams = all.filter((stream) => isNamed || container || isOfComponent(stream))
    const distribution = distributionIn(lines.slice(-linesMax))
    // Without its pod, nothing shows whether the errors of an application do harm.
    const isBackground = writer === 'application' && !isNamed
    for (const stream of streams)
      this.#streams.push({ ...stream, lines: stream.lines.slice(-linesMax), source, container, distribution, isNamed, isBackground })
    if (isNamed && !streams.some(isLogLike)) this.unrecognized.push(source)
    return streams.length > 0
  }

  /** The logs, with only the latest run of each container. The kubelet saves every run, and `kind export logs` copies each twice. */
  get streams(): readonly SavedStream[] {
    const runs = grouped(
      this.#streams,
      (stream) => stream.container ?? `${stream.source} ${stream.writer} ${stream.program} ${stream.node}`,
    )
    return runs.map((group) => group.reduce((latest, each) => (endMsOf(each) >= endMsOf(latest) ? each : latest)))
  }
}

const isLogLike = ({ writer, lines }: Stream): boolean =>
  writer !== undefined || lines.some(({ ms, text }) => ms > 0 || levelOf(bounded(text))) || errorLinesOf(lines.slice(-linesMax)).length > 0

/** A directory also has notes and the output of other commands, so only the evident log of a component counts there. */
function isOfComponent({ writer, program, lines }: Stream): boolean {
  if (writer === 'application' || (writer ?? program) === undefined) return false
  return lines.filter(({ ms }) => ms).length * 2 >= lines.length || explainLog(lines, { writer }) !== undefined
}
