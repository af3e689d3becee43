/**
 * `make suite NAME=versions`: runs the client tests with each supported version of kubectl and client-go, and the etcd driver's and
 * recovery tests with the etcd of the Kubernetes release. VERSIONS selects cases by name.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isOnPath } from '../../support/programs.js'
import { type VersionCase, versionCases } from './cases.js'

async function passes({ name, tests, prepare }: VersionCase): Promise<boolean> {
  console.log(`# ${name}`)
  const directory = mkdtempSync(join(tmpdir(), 'quorate-versions-'))
  try {
    // The recovery tests belong to a long suite, which runs only if it is named. Vitest cannot mix it with others in one run.
    const env = { ...process.env, QUORATE_SUITE: 'faults', ...(await prepare(directory)) }
    const runs = tests.map((filter) => spawnSync(process.execPath, ['scripts/test.mjs', filter], { env, stdio: 'inherit' }))
    return runs.every(({ status }) => status === 0)
  } catch (error) {
    console.error(`cannot build ${name}: ${(error as Error).message}`)
    return false
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

function selectedCases(): readonly VersionCase[] {
  const names = process.env['VERSIONS']?.split(' ').filter(Boolean) ?? []
  const known = versionCases.map(({ name }) => name)
  const unknown = names.find((name) => !known.includes(name))
  if (unknown) throw new Error(`unknown version "${unknown}". Specify any of these in VERSIONS: ${known.join(' ')}`)
  return versionCases.filter(({ name }) => names.length === 0 || names.includes(name))
}

async function main(): Promise<void> {
  if (!isOnPath('go')) throw new Error('go is not on the PATH. Install Go from https://go.dev/dl/.')
  const results = new Map<string, boolean>()
  for (const each of selectedCases()) results.set(each.name, await passes(each))
  for (const [name, passed] of results) console.log(`${name.padEnd(16)} ${passed ? 'passed' : 'FAILED'}`)
  if ([...results.values()].includes(false)) process.exitCode = 1
}

main().catch((error: unknown) => {
  console.error((error as Error).message)
  process.exitCode = 1
})
