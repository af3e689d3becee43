/** Finds the known messages in the lines of a log. */
import { bounded } from '../../logs/facts.js'
import { matcherOf, type Values } from '../../logs/patterns.js'
import type { TimedLine } from '../../reads/logs.js'
import { withoutCredentials } from '../../objects/text.js'
import type { Component } from './component.js'
import type { Message } from './message.js'
import { matchOf, matchOfRow, type MessageId, messageIds, messages } from './messages.js'
import { isHarmless } from '../../logs/milestones.js'

/** All occurrences of one message. */
export interface Match {
  readonly id: MessageId
  readonly row: Message
  /** The most detailed occurrence, or the latest of several. */
  readonly line: TimedLine
  readonly values: Values
  readonly lines: readonly TimedLine[]
}

/** "application" is a program that is known to be no component. */
export type Writer = Component | 'application' | undefined

function canWrite({ from, isCommon }: Message, writer: Writer): boolean {
  if (!from) return true
  return writer === undefined ? !isCommon : from.some((each) => each === writer)
}

/** Returns the messages in the order of the table. Those that count only for an exit must be on one of the `fatalLines`. */
export function matchesIn(lines: readonly TimedLine[], writer: Writer, fatalLines: readonly TimedLine[] = []): readonly Match[] {
  const ids = messageIds.filter((id) => canWrite(messages[id], writer))
  const found = new Map<MessageId, { line: TimedLine; pattern: number }[]>()
  for (const line of lines) {
    if (isHarmless(line.text)) continue
    const matcher = matcherOf(bounded(line.text))
    for (const id of ids) {
      if (messages[id].is === 'exit' && !fatalLines.includes(line)) continue
      const pattern = matchOfRow(messages[id], matcher)?.at
      if (pattern === undefined) continue
      const earlier = found.get(id) ?? []
      earlier.push({ line, pattern })
      found.set(id, earlier)
      break
    }
  }
  return ids.flatMap((id): Match | [] => {
    const occurrences = found.get(id) ?? []
    const line = occurrences.toSorted((a, b) => b.pattern - a.pattern).at(-1)?.line
    if (!line) return []
    const values = matchOf(id, withoutCredentials(bounded(line.text))) ?? {}
    const row: Message = occurrences.length > (messages[id].atStart ?? 0) ? messages[id] : { ...messages[id], is: 'hint' }
    return { id, row, line, values, lines: occurrences.map((each) => each.line) }
  })
}
