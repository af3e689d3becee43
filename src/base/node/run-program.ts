import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { withProgramLookup } from './child-process.js'

/** Runs a program without a shell, and resolves to its output. It rejects if the program fails, with its standard error in the message. */
export const runProgram: typeof execFile.__promisify__ = withProgramLookup(promisify(execFile))
