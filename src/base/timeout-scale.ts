/**
 * The factor by which a slow machine multiplies time limits. It is an environment variable, so that child processes inherit it. Apply it
 * where a limit is used, not in a constant: a command can load a saved value after its modules have been evaluated.
 */
import { goDuration, parseDurationMs } from './duration.js'
import { QuorateError } from './errors.js'

export const timeoutScaleVariable = 'QUORATE_TIMEOUT_SCALE'

/** The sentence that ends the remedy of a timeout. */
export const slowMachineHint = `On a slow machine, raise all time limits with ${timeoutScaleVariable}, for example ${timeoutScaleVariable}=10.`

/** Keeps the longest limit, one hour, within the range of a Node.js timer. */
const scaleMax = 500
const delayScaleMax = 10

/** Throws QuorateError BadUsage, which names `source`, if the value is invalid. */
export function parseTimeoutScale(text: string, source: string = timeoutScaleVariable): number {
  const scale = /^\d+(\.\d+)?$/.test(text) ? Number(text) : 0
  if (scale >= 1 && scale <= scaleMax) return scale
  throw new QuorateError('BadUsage', `invalid ${source}: ${JSON.stringify(text)} is not a number from 1 to ${scaleMax}`, {
    remedy: 'Set it to the factor by which to multiply time limits, such as 10, or remove it.',
  })
}

export function timeoutScale(): number {
  const text = process.env[timeoutScaleVariable]
  return text ? parseTimeoutScale(text) : 1
}

/** Multiplies a limit by the scale, and rounds it up to a whole number. */
export function scaled(limit: number): number {
  return Math.ceil(limit * timeoutScale())
}

/** Returns a duration such as "4m0s" as it applies on this machine, for use in a message. */
export function scaledDuration(duration: string): string {
  return timeoutScale() === 1 ? duration : goDuration(scaled(parseDurationMs(duration) ?? 0))
}

/** Returns the whole factor for election timeouts and polling intervals. It is capped, because these pass even when nothing is slow. */
export function delayScale(): number {
  return Math.min(Math.ceil(timeoutScale()), delayScaleMax)
}

/** Returns the variable, if it is set, for a process that does not inherit this one's environment. */
export function timeoutScaleEnvironment(): Record<string, string> {
  return process.env[timeoutScaleVariable] ? { [timeoutScaleVariable]: String(timeoutScale()) } : {}
}
