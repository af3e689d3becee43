import { delimiter } from 'node:path'
import { execFile } from '../../base/node/child-process.js'
import { failedRead, type ProgramResult } from './view.js'

/** Leaves room for the longest request that a check sends from a host (sockets.ts). */
export const programTimeoutMs = 20_000
const outputBytesMax = 64 * 2 ** 20

/** Runs a program on this machine without input. Throws HostUnreadable if it exceeds the limit for time or output. */
export function runProgram([program = '', ...args]: readonly string[], timeoutMs: number = programTimeoutMs): Promise<ProgramResult> {
  // An ordinary user's PATH lacks the sbin directories, and checks match messages in English.
  const env = { ...process.env, PATH: [process.env.PATH, '/usr/sbin', '/sbin'].join(delimiter), LC_ALL: 'C' }
  return new Promise((resolve, reject) => {
    const options = { env, timeout: timeoutMs, killSignal: 'SIGKILL', maxBuffer: outputBytesMax } as const
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      const code = error === null ? 0 : error.code === 'ENOENT' ? 127 : error.code
      if (typeof code === 'number') resolve({ code, stdout, stderr })
      else
        reject(
          failedRead(`${program} did not finish: ${error?.killed ? `no result within ${timeoutMs / 1000} s` : (code ?? error?.signal)}`),
        )
    })
    child.stdin?.end()
  })
}
