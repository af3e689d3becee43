import { readFileSync } from 'node:fs'

/**
 * Returns the text of a file in /proc or /sys, or undefined if it cannot be read. No disk is involved, so the read is synchronous. An
 * asynchronous one would wake another thread five times, and the kubelet reads several files for each pod every ten seconds.
 */
export function readKernelFile(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}
