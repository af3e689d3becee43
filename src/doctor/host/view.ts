/**
 * The doctor's read-only access to one host. Checks use only this interface, so they work in the same way on this machine, on a lab's
 * host, over SSH and from a bundle. It replaces private keys and known forms of tokens in the text that it returns (redact.ts).
 */
import { QuorateError } from '../../base/errors.js'
import { memoized } from '../../base/memoized.js'
import { PartlyChecked } from '../findings/partly-checked.js'

export interface HostView {
  /** False for a node of `quorate up` that is only a directory. Such a node has files, but `run` throws. */
  readonly canRun: boolean
  /** Returns the text of a file, or undefined if it does not exist. For a file over 1 MiB, it returns the end. */
  file(path: string): Promise<string | undefined>
  /** Returns the entries of a directory with symbolic links followed, or none if the directory does not exist. */
  list(directory: string): Promise<readonly HostEntry[]>
  /** Runs a program that changes nothing. A program that is not installed exits with code 127. */
  run(argv: readonly string[]): Promise<ProgramResult>
  /** Returns the path at which the user finds a file of the host. */
  shown(path: string): string
  /** Returns a command that runs a shell script on the host when the user pastes it where the doctor ran. */
  command(script: string): string
  /** Returns a program that connects its standard input and output to a TCP port, as seen from the host. Absent for this machine. */
  relay?(address: string, port: string): Promise<readonly string[]>
}

export interface HostEntry {
  readonly name: string
  readonly isDirectory: boolean
  /** The permission bits. */
  readonly mode: number
  readonly modifiedMs: number
}

export interface ProgramResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** Runs a program on a host, with a time limit. */
export type HostRunner = (argv: readonly string[]) => Promise<ProgramResult>

/** The most bytes that a view reads from one file. */
export const fileBytesMax = 2 ** 20

/** Returns the error for something that the doctor cannot read. The check that gets it is listed as not checked. */
export function unreadable(message: string): QuorateError {
  return new QuorateError('HostUnreadable', message)
}

/** Returns the error for a read that should have worked, such as one that timed out. It also makes the verdict inconclusive. */
export const failedRead = (message: string): QuorateError => new PartlyChecked(message, [], true)

export const isFailedRead = (error: unknown): error is PartlyChecked => error instanceof PartlyChecked && error.isIncomplete

/** Returns a view that reports each failed read before it throws. */
export function watchedView(view: HostView, report: (why: string) => void): HostView {
  const rethrow = (error: unknown): never => {
    if (isFailedRead(error)) report(error.message)
    throw error
  }
  return {
    ...view,
    file: (path) => view.file(path).catch(rethrow),
    list: (directory) => view.list(directory).catch(rethrow),
    run: (argv) => view.run(argv).catch(rethrow),
  }
}

/** Returns a view that reads each file and directory, and runs each program, once for all checks. */
export function cachedView(view: HostView): HostView {
  const run = memoized((argv) => view.run(JSON.parse(argv)))
  return { ...view, file: memoized(view.file), list: memoized(view.list), run: (argv) => run(JSON.stringify(argv)) }
}
