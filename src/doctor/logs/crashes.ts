/** Decides whether a pasted log ends with the death of its program, in any language. */
import { withoutFraming } from './log-framing.js'
import { bounded, factOf } from './facts.js'
import { kindOf, levelOf, roleOf } from './kinds.js'
import { anyOf } from './phrases.js'
import type { TimedLine } from '../reads/logs.js'
import { isFatal, isProgress } from './milestones.js'

/** Matches the line with the type and the message of an exception. */
export const exceptionLine: RegExp = /^\s*(?:Caused by: |---> |\[cause\]: )?[\w.$:]*(?:Error|Exception)(?: \[\w+\])?(?::|$)/

/** Matches the last words of language runtimes and container runtimes. */
const runtimeDeath =
  /Exception in thread "main"|^Unhandled [Ee]xception|^Node\.js v\d|APPLICATION FAILED TO START|Application run failed|^thread 'main' panicked|^Segmentation fault|^exec \S+: |standard_init_linux\.go|exiting (?:because of|due to)|Exiting due to/

/** Matches an error which says that the program itself could not start. */
const failedStart = anyOf(
  /^(?:failed|unable|cannot|could not|error) (?:to )?(?:start|initiali[sz]|configur|boot)\w*(?! (?:the )?(?:container|pod|sandbox|watch))\b/,
  /^(?:\w+ )?(?:initiali[sz]ation|start-?up) (?:failed|failure|error)/,
)

/** Matches a line with which a program reports that it has started. */
const started =
  /\b(?:listening (?:on|at)|ready (?:to|for) (?:accept|handle|serve|connections)|(?:server|application) (?:is )?(?:started|running))/i

/** A program that logs more routine lines than this after an error has survived it. Fewer can be its shutdown or its next start. */
const lastWordsMax = 15
const survivedMs = 60_000

/** Returns whether the line says that its program ends. */
export const statesCrash = (line: string): boolean => isFatal(line) || runtimeDeath.test(line) || levelOf(line) === 'fatal'

/** Returns whether the log has a fatal error that its program did not survive. */
export function endsInCrash(log: readonly TimedLine[]): boolean {
  const role = roleOf(log.map(({ text }) => text))
  // PostgreSQL calls the end of one client's session fatal.
  const isOwn = (line: string): boolean => kindOf(line, factOf(line), role) !== 'client'
  const crashAt = log.findLastIndex(({ text }) => statesCrash(bounded(text)) && isOwn(bounded(text)))
  if (crashAt >= startOfPresent(log)) return true

  const last = bounded(log.findLast(({ text }) => levelOf(bounded(text)) !== undefined)?.text ?? '')
  return levelOf(last) === 'error' && failedStart.test(withoutFraming(last))
}

/** Returns the position of the first line after which nothing shows that the program kept working. It has survived all earlier errors. */
export function startOfPresent(log: readonly TimedLine[]): number {
  const routine = log.flatMap(({ text }, at) => (levelOf(bounded(text)) === 'info' ? at : []))
  const lastRoutineMs = log[routine.at(-1) ?? -1]?.ms ?? 0
  return Math.max(
    routine.at(-lastWordsMax - 1) ?? 0,
    log.findLastIndex(({ ms }) => ms > 0 && lastRoutineMs - ms > survivedMs) + 1,
    log.findLastIndex(({ text }) => isProgress(text) || started.test(bounded(text))),
  )
}
