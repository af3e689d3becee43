import type { Readable } from 'node:stream'
import type { InputFile } from '../../../run-child.js'

/** The part of a running host that installing software needs. */
export interface Target {
  readonly name: string
  /** Runs a program as root and returns its standard output. Rejects with its standard error if it fails. */
  must(argv: readonly string[], options?: { stdin?: Uint8Array | Readable | InputFile; timeoutMs?: number }): Promise<string>
}
