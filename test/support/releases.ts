/** Builds earlier releases from the git history, for the tests and benchmarks that compare with them. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { must } from './programs.js'

const root = join(import.meta.dirname, '../..')

export interface ListedRelease {
  /** The version, and what tells it from another release of that version. */
  readonly name: string
  readonly commit: string
  /** The build ID, by which the manual recognizes the benchmarks and suites that ran on this release. */
  readonly build?: string
}

/** The oldest release whose stored data must open. */
const firstRelease = '7360ecb'

/** All releases, oldest first. */
export const releaseHistory: readonly ListedRelease[] = [
  { name: '0.1.0 (Kubernetes v1.36)', commit: firstRelease },
  { name: '0.1.0 (Kubernetes v1.37)', commit: '9dcc0103' },
  { name: '0.2.0', commit: '40b15ef0' },
  { name: '0.2.0 (December 30 update)', commit: '51c7b565' },
  { name: '0.3.0', commit: '3d5f0e0c' },
  { name: '0.4.0', commit: 'ff0735b7' },
  { name: '0.5.0', commit: '655013a1', build: '89f3b39d' },
  { name: '0.6.0', commit: '5b95eb22', build: '3cf4a7cb' },
]

/** The commits of all releases, oldest first. */
export const releases = releaseHistory.map(({ commit }) => commit)

export const previousRelease = releases.at(-1) ?? firstRelease

/** The releases whose labs provision volumes, and those that can create a lab in a container engine. */
export const labReleases = releases.slice(releases.indexOf('51c7b565'))
export const engineLabReleases = releases.slice(releases.indexOf('3d5f0e0c'))

/** Returns the reason why a release cannot be built, as in a shallow clone, or undefined if it can. */
export function missingRelease(commit: string): string | undefined {
  const { status } = spawnSync('git', ['-C', root, 'cat-file', '-e', `${commit}^{commit}`])
  return status === 0 ? undefined : `needs commit ${commit} in the git history`
}

/** Returns the directory of the built package. It uses this checkout's npm packages, which include all that it needs. */
export async function buildRelease(commit: string, into: string): Promise<string> {
  const directory = join(into, commit)
  const archive = `${directory}.tar`
  mkdirSync(directory, { recursive: true })
  await must('git', ['-C', root, 'archive', '--output', archive, commit])
  await must('tar', ['-xf', archive, '-C', directory])
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))
  await must(process.execPath, [join(directory, 'scripts/build.mjs')], { timeoutMs: 120_000 })
  return directory
}
