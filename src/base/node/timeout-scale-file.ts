/** Saves the timeout scale of a host or a local cluster, so that it applies after a reboot and to later commands. */
import { accessSync, constants } from 'node:fs'
import { parseEnv } from 'node:util'
import { parseTimeoutScale, timeoutScale, timeoutScaleVariable } from '../timeout-scale.js'
import { readIfPresent } from './files.js'

/** Every Quorate process on a host reads this file, whichever user runs it. */
export const hostScaleFile = { path: '/etc/default/quorate', mode: 0o644 } as const

/** Returns the contents of a file that saves the current scale, or undefined if none is set. */
export function timeoutScaleText(): string | undefined {
  return process.env[timeoutScaleVariable] ? `${timeoutScaleVariable}=${timeoutScale()}\n` : undefined
}

/** A strict umask can hide the host's file from other users, whose commands must still work. */
function savedText(file: string): string {
  try {
    accessSync(file, constants.R_OK)
  } catch {
    return ''
  }
  return readIfPresent(file) ?? ''
}

/** Sets the variable from a file unless it is already set. Throws QuorateError BadUsage if the value that applies is invalid. */
export function loadTimeoutScale(file: string): void {
  const own = process.env[timeoutScaleVariable]
  const text = own || (parseEnv(savedText(file)) as Readonly<Record<string, string | undefined>>)[timeoutScaleVariable]
  if (text) process.env[timeoutScaleVariable] = String(parseTimeoutScale(text, own ? undefined : `${timeoutScaleVariable} in ${file}`))
}
