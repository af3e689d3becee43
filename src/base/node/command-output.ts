/**
 * The rules for a command whose output cannot be written. The command finishes its work, so that a change is never left halfway and the
 * exit code is its own. A reader that left, such as `head` or a terminal that hung up, is not an error. Any other failure of standard
 * output loses the result, and the command must not exit with 0. Node.js replaces a closed descriptor (`>&-`) with /dev/null.
 */
import { closeSync, fstatSync, type Stats, writeFileSync } from 'node:fs'
import { isatty } from 'node:tty'
import { messageOf, QuorateError } from '../errors.js'

type Output = typeof process.stdout | typeof process.stderr

/** EX_IOERR of sysexits.h. Code 1 would look like a verdict on the cluster. */
let lostOutputCode = 74

const ignore = (): void => undefined

/** Applies the rules to this process. If the result was lost, calls `report` as the process exits. */
export function guardOutput(report: (error: QuorateError) => void): void {
  const { stdout, stderr } = process
  let failure: Error | undefined
  stdout.on('error', (error: Error) => {
    if (!hasReaderLeft(stdout, error)) failure ??= error
  })
  stderr.on('error', ignore)
  process.on('SIGHUP', ignore)
  if (statsOf(stdout.fd)?.isFile()) detectShortWrites(stdout)
  process.once('exit', () => {
    if (failure) {
      process.exitCode ||= lostOutputCode
      report(outputLost(failure))
    }
    closeHungUpTerminals()
  })
}

/** Replaces the exit code for a lost result, for a command that has one code for all of its errors. */
export function setLostOutputCode(code: number): void {
  lostOutputCode = code
}

/** Lets SIGHUP end this process. A command that runs until it is stopped calls this, or it would outlive its terminal. */
export function endOnHangUp(): void {
  process.off('SIGHUP', ignore)
}

/** Ends a command that only streams as soon as `output` fails. It exits quietly with `code` if the reader has left. */
export function endWithReader(output: Output, code = 0): void {
  endOnHangUp()
  output.on('error', (error: Error) => process.exit(hasReaderLeft(output, error) ? code : lostOutputCode))
}

/** A socket reports a reset or a lost connection, and a pipe on Windows can report EOF. For a file, EIO is a failure of the disk. */
function hasReaderLeft(output: Output, { code = '' }: NodeJS.ErrnoException): boolean {
  return ['EPIPE', 'ECONNRESET', 'ENOTCONN', 'EOF', 'EIO'].includes(code) && !statsOf(output.fd)?.isFile()
}

/** Node.js restores the modes of its terminals as it exits, and aborts if one has hung up. Such a terminal looks like any other device. */
function closeHungUpTerminals(): void {
  for (const descriptor of [0, 1, 2]) if (statsOf(descriptor)?.isCharacterDevice() && !isatty(descriptor)) closeSync(descriptor)
}

function statsOf(descriptor: number): Stats | undefined {
  try {
    return fstatSync(descriptor)
  } catch {
    // A process on Windows can lack the handle.
    return undefined
  }
}

/** Node.js takes a write as complete if the file had room for only a part of it. `writeFileSync` tries the rest, and gets the error. */
function detectShortWrites(output: Output): void {
  output._write = (chunk: Buffer, _, done) => {
    try {
      writeFileSync(output.fd, chunk)
    } catch (error) {
      return done(error as Error)
    }
    done()
  }
}

function outputLost(cause: Error): QuorateError {
  return new QuorateError('OutputLost', `cannot write to standard output: ${messageOf(cause)}`, {
    remedy: 'The output is incomplete, but no change was undone. Free up space, or redirect the output to another file.',
    cause,
  })
}
