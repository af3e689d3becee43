/** Splits a text into the logs of the programs that it mixes. */
import { bounded } from '../../logs/facts.js'
import type { TimedLine } from '../../reads/logs.js'
import { grouped } from '../../objects/workloads.js'
import type { Writer } from '../../errors/components/matches.js'
import { withJoinedValues } from './multi-line.js'
import { containerLine, journalLine } from './prefixes.js'
import { commandIn, componentOfCommand, componentOfLine, componentOfTag, isDistributionService, originOfPath } from './writers.js'

/** The lines of one process on one host. */
export interface Stream {
  readonly writer: Writer
  /** The name in the journal of a program that is no single component. Without a writer, it runs several, as k3s does. */
  readonly program?: string | undefined
  readonly node?: string | undefined
  readonly lines: readonly TimedLine[]
}

type Owner = Omit<Stream, 'lines'>

interface OwnedLine extends TimedLine {
  readonly owner: Owner
}

const unitTitle = /^\s*[●○×*] (?:snap\.)?([\w@.-]+)\.service\b/
/** `tail` and `minikube logs` put this heading before each log. */
const logTitle = /^\s*==> (.{1,300}) <==$/
const unitSummary = /^\s*(?:Loaded|Active|Main PID): |^\s*Process: \d+ ExecStart=/
/** Matches the explanations of `journalctl -x`, and the rest of the summary of `systemctl status`. */
const decoration =
  /^\s*(?:-- |- Logs begin |░░|[└├]─|(?:Drop-In|Docs|Tasks|Memory|CPU|CGroup): |Process: \d+ (?!ExecStart=)|Hint: Some lines|lines \d+-\d+)/

/** Returns the log in the file of one container, whose path names its writer. */
export const containerStream = (lines: readonly string[], writer: Writer): Stream => ({
  writer,
  lines: withTimes(withJoinedValues(lines.map(containerLine))),
})

/** `writer` is the program that the name of the file suggests. */
export function streamsOf(lines: readonly string[], writer: Writer): readonly Stream[] {
  const owned = sectionsOf(lines, { writer }).flatMap(ownedLines)
  const hasSeveralNodes = new Set(owned.flatMap(({ owner }) => owner.node ?? [])).size > 1
  const processes = grouped(owned, ({ owner }) => `${owner.writer} ${owner.program} ${hasSeveralNodes && owner.node}`)
  return processes.map((group) => {
    const { writer: stated, program } = group[0].owner
    // The summary of `systemctl status` describes the time after the lines that follow it.
    const isSummary = ({ text }: TimedLine): boolean => unitSummary.test(text)
    return {
      writer: program ? writerOfProgram(program, group) : stated,
      program,
      node: group.find(({ owner }) => owner.node)?.owner.node,
      lines: withTimes(withJoinedValues([...group.filter((line) => !isSummary(line)), ...group.filter(isSummary)])),
    }
  })
}

/** The output of one command. */
interface Section {
  readonly owner: Owner
  readonly lines: string[]
}

function sectionsOf(lines: readonly string[], first: Owner): readonly Section[] {
  const sections: Section[] = [{ owner: first, lines: [] }]
  for (const line of lines) {
    const [unit, title, command] = [unitTitle.exec(line)?.[1], logTitle.exec(line)?.[1], commandIn(line)]
    if (unit) sections.push({ owner: ownerNamed(unit), lines: [] })
    else if (title) sections.push({ owner: { writer: originOfPath(title).writer }, lines: [] })
    else if (command) sections.push({ owner: { writer: componentOfCommand(command) }, lines: [] })
    else if (!decoration.test(line)) sections.at(-1)?.lines.push(line)
  }
  return sections
}

function ownerNamed(program: string): Owner {
  const writer = componentOfTag(program)
  return writer ? { writer } : { writer, program }
}

/** A line that does not show its owner belongs to that of the line before, or else to the first one that the section shows. */
function ownedLines({ owner: announced, lines }: Section): readonly OwnedLine[] {
  const parsed = lines.map((raw): TimedLine & { readonly owner?: Owner | undefined } => {
    const entry = journalLine(raw)
    if (entry) return { ms: entry.ms, text: entry.text, owner: { ...ownerNamed(entry.program), node: entry.node } }
    const line = containerLine(raw)
    const writer = componentOfLine(bounded(line.text))
    return { ...line, owner: writer && { writer } }
  })
  let current = announced.writer || announced.program ? announced : (parsed.find(({ owner }) => owner)?.owner ?? announced)
  return parsed.map((line) => {
    current = line.owner ?? current
    return { ...line, owner: current }
  })
}

/** These programs run all components, so the line of one component says nothing about the other lines. */
const allInOne = /^(?:k3s|rke2)|kubelite$/

/** Some distributions run components under another name, and only some of the lines then show which. */
function writerOfProgram(program: string, lines: readonly TimedLine[]): Writer {
  if (allInOne.test(program)) return undefined
  const [only, other] = new Set(lines.flatMap(({ text }) => componentOfLine(bounded(text)) ?? []))
  if (only) return other ? undefined : only
  return isDistributionService(program) || lines.some(({ text }) => /^[EFIW]\d{4} /.test(text)) ? undefined : 'application'
}

/** Gives a line without a time, such as a frame of a stack trace, the time of the line before. */
function withTimes(lines: readonly TimedLine[]): readonly TimedLine[] {
  let lastMs = 0
  return lines.map(({ ms, text }) => {
    lastMs = ms || lastMs
    return { ms: lastMs, text }
  })
}
