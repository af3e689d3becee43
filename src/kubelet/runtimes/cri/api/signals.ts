/** Converts between signal names and the CRI's Signal enum, in which 0 is the runtime's default. */
import type { StopSignal } from '../../../runtime.js'

const standard =
  // words-ok: These are the names of signals.
  'ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ'

/** The names in the order of the enum, from 1. */
const names = [
  ...standard.split(' '),
  'RTMIN',
  ...Array.from({ length: 15 }, (_, index) => `RTMIN+${index + 1}`),
  ...Array.from({ length: 14 }, (_, index) => `RTMAX-${14 - index}`),
  'RTMAX',
].map((name) => `SIG${name}` as StopSignal)

export function criSignal(name: StopSignal | undefined): number {
  return name === undefined ? 0 : names.indexOf(name) + 1
}

export function signalName(value = 0): StopSignal | undefined {
  return names[value - 1]
}
