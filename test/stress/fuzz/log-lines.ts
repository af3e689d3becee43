/** Generates logs from the doctor's recordings of real programs. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import fc, { type Arbitrary } from 'fast-check'
import { repository } from './target.js'

const linesMax = 8
/** It keeps a log under the fuzzer's limit of 4 KiB. */
const lineLengthMax = 400

/** Generates consecutive lines of one of the logs under a directory of the repository. */
export function recordedLines(directory: string): Arbitrary<string[]> {
  const files = readdirSync(join(repository, directory), { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.log'))
  const logs = files.sort().map((file) => readFileSync(join(repository, directory, file), 'utf8').split('\n'))
  return fc.noBias(fc.tuple(fc.constantFrom(...logs), fc.nat())).map(([lines, position]) => {
    const start = position % lines.length
    return lines.slice(start, start + linesMax).map((line) => line.slice(0, lineLengthMax))
  })
}
