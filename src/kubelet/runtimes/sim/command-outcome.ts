/**
 * Predicts the output and the exit of a container's command without running it. It knows a few simple programs, and `sh -c` scripts that
 * join them with `;`, `&`, `&&` and `||`. It stops at anything else, and then predicts no exit.
 */
import type { Container } from '../../../api/types/core-v1.js'
import { expand } from '../../environment/expansion.js'
import { type Statement, statementsOf, type Variables, type Word } from './shell-script.js'

export interface CommandExit {
  /** It is infinite if the command runs until it is stopped. */
  readonly afterMs: number
  readonly code: number
}

export interface CommandOutcome {
  /** The lines that `echo` prints, as far as the command is understood. */
  readonly lines: readonly string[]
  /** It is undefined if the exit cannot be predicted. */
  readonly exit: CommandExit | undefined
}

const unknown: CommandOutcome = { lines: [], exit: undefined }
const exits = (code: number, afterMs = 0): CommandOutcome => ({ lines: [], exit: { afterMs, code } })
const endless = exits(0, Number.POSITIVE_INFINITY)
const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 }

export function commandOutcome({ command = [], args = [], env = [], stdin }: Container): CommandOutcome {
  const variables = new Map(env.map(({ name, value }) => [name, value]))
  const words = [...command, ...args].map((word) => expand(word, (name) => variables.get(name)))
  // A shell without a script exits when its input ends.
  if (words.length === 1 && isShell(words[0])) return stdin ? endless : exits(0)
  return programOutcome(words, variables)
}

const programOf = (path: Word): Word => path?.replace(/^(\/usr)?\/bin\//, '')
const isShell = (path: Word): boolean => ['sh', 'ash'].includes(programOf(path) ?? '')

function programOutcome([path, ...args]: readonly Word[], variables: Variables): CommandOutcome {
  const [first, second] = args
  if (isShell(path)) return first === '-c' && second !== undefined ? scriptOutcome(second, variables) : unknown
  switch (programOf(path)) {
    case 'echo':
      return { ...exits(0), lines: args.includes(undefined) || first?.startsWith('-') ? [] : [args.join(' ')] }
    case 'date':
    case 'printf':
    case 'true':
      return exits(0)
    case 'false':
      return exits(1)
    case 'sleep':
      return args.length === 1 ? sleepOutcome(first ?? '') : unknown
    case 'cat':
    case 'tail':
      return readOutcome(args)
    default:
      return unknown
  }
}

function sleepOutcome(duration: string): CommandOutcome {
  if (/^inf(inity)?$/.test(duration)) return endless
  const [, amount, unit] = /^(\d+(?:\.\d+)?)([smhd])?$/.exec(duration) ?? []
  return amount === undefined ? unknown : exits(0, Math.round(Number(amount) * (unitMs[unit ?? 's'] ?? 0)))
}

/** Assumes that the files exist. Without a file, or with a device, the program can wait for input. */
function readOutcome(args: readonly Word[]): CommandOutcome {
  if (args.some((word) => /^(-[a-z]*f|--follow)/i.test(word ?? ''))) return endless
  const isEveryWordKnown = args.every((word) => word !== undefined && !word.startsWith('/dev/'))
  return isEveryWordKnown && args.some((word) => /^[/.a-z]/i.test(word ?? '')) ? exits(0) : unknown
}

function scriptOutcome(script: string, variables: Variables): CommandOutcome {
  const lines: string[] = []
  let nowMs = 0
  let code = 0
  /** The time at which the last background job ends, or undefined if that is unknown. */
  let jobsEndMs: number | undefined = 0
  for (const statement of statementsOf(script, variables)) {
    if (statement === undefined) return { lines, exit: undefined }
    if (isSkipped(statement, code)) continue
    const [program] = statement.words
    const jobsLeftMs: number | undefined = jobsEndMs === undefined ? undefined : Math.max(0, jobsEndMs - nowMs)
    const { exit, lines: printed } = statementOutcome(statement, variables, code, jobsLeftMs)
    if (!statement.isRedirected) lines.push(...printed)
    if (statement.isBackground) {
      jobsEndMs = exit && jobsEndMs !== undefined ? Math.max(jobsEndMs, nowMs + exit.afterMs) : undefined
      code = 0
      continue
    }
    if (!exit) return { lines, exit }
    nowMs += exit.afterMs
    code = exit.code
    if (program === 'exit' || program === 'exec' || !Number.isFinite(nowMs)) break
  }
  return { lines, exit: { afterMs: nowMs, code } }
}

const isSkipped = ({ after }: Statement, lastCode: number): boolean => (after === '&&' ? lastCode !== 0 : after === '||' && lastCode === 0)

/** Adds the commands that are built into a shell. */
function statementOutcome({ words }: Statement, variables: Variables, lastCode: number, jobsLeftMs: number | undefined): CommandOutcome {
  const [program, ...args] = words
  switch (program) {
    case ':':
      return exits(0)
    case 'trap':
      // A trap for the shell's own exit can run any command.
      return args.slice(1).every((signal) => /^(SIG)?(TERM|INT)$/.test(signal ?? '')) ? exits(0) : unknown
    case 'exec':
      return programOutcome(args, variables)
    case 'exit':
      return args.length === 0 ? exits(lastCode) : /^\d+$/.test(args[0] ?? '') ? exits(Number(args[0]) % 256) : unknown
    case 'wait':
      return args.length === 0 && jobsLeftMs !== undefined ? exits(0, jobsLeftMs) : unknown
    default:
      return programOutcome(words, variables)
  }
}
