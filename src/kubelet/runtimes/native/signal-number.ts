import { constants } from 'node:os'
import type { StopSignal } from '../../runtime.js'

/** The real-time signals of Linux, without the two that the C library reserves. */
const realTime = { MIN: 34, MAX: 64 }
/** Node.js can send only these on Windows. */
const windowsSignals: readonly StopSignal[] = ['SIGINT', 'SIGKILL', 'SIGTERM']

/** Returns the number of a signal on this host, or undefined if the host has no such signal. */
export function signalNumber(name: StopSignal): number | undefined {
  if (process.platform === 'win32' && !windowsSignals.includes(name)) return undefined
  const [, end, offset = 0] = /^SIGRT(MIN|MAX)([+-]\d+)?$/.exec(name) ?? []
  if (end === 'MIN' || end === 'MAX') return process.platform === 'linux' ? realTime[end] + Number(offset) : undefined
  const numbers: Readonly<Partial<Record<StopSignal, number>>> = { ...constants.signals, SIGCLD: constants.signals.SIGCHLD }
  return numbers[name]
}
