/** The earlier release of Quorate that the benchmarks compare with. RELEASE sets its commit. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildRelease, missingRelease, previousRelease } from '../test/support/releases.js'
import { command } from './processes.js'

export interface Release {
  readonly commit: string
  /** The path of its bin/quorate.js. */
  readonly entry: string
}

/** In a benchmark's process, the command of the release that the runner has built, if any. */
export const releaseCommand: string | undefined = process.env['BENCH_RELEASE']

/** Returns the release, which it builds for the lifetime of this process. Without that commit, it prints why and returns undefined. */
export async function prepareRelease(): Promise<Release | undefined> {
  const chosen = process.env['RELEASE']
  if (chosen === 'none') return undefined
  if (chosen && (!/^[0-9a-f]{7,40}$/.test(chosen) || missingRelease(chosen)))
    throw new Error(`RELEASE=${chosen}: the value must be the hash of a commit in this clone, or "none"`)
  const commit = chosen || previousRelease
  const missing = missingRelease(commit)
  if (missing) {
    console.log(`The comparison with the previous release is left out, because it ${missing}. Run "git fetch --unshallow" to get it.`)
    return undefined
  }
  console.error(`Building the release ${commit}`)
  const directory = mkdtempSync(join(tmpdir(), 'quorate-bench-release-'))
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }))
  return { commit, entry: join(await buildRelease(commit, directory), command) }
}
