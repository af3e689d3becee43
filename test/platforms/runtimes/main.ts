/**
 * `make suite NAME=runtimes`: runs the system test of `quorate up --runtime cri` and `quorate load` with three versions of containerd, as
 * root and without root. A test that is skipped counts as a failure. CONTAINERD selects versions, such as 1.7,2.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { debianRuntime, mountPoint } from './debian-runtime.js'

interface Report {
  readonly testResults: readonly { readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[] }[]
}

/** The version of containerd that each suite is here for. */
const suites: Readonly<Record<string, string>> = { bookworm: '1.6', trixie: '1.7', sid: '2' }
/** The names that the test gives its two users. */
const users: Readonly<Record<string, string>> = { root: "by 'root'", rootless: "by 'an unprivileged user'" }
const cache = resolve('node_modules/.cache/quorate/runtimes')

function testSuite(suite: string, expected: string): { cell: string; passed: boolean }[] {
  const mount = ['--mount', 'sh', '-ec', 'mount --bind "$1" "$2"; PATH="$2:$PATH"; shift 2; exec "$@"', 'sh']
  const inside = [...mount, debianRuntime(cache, suite), mountPoint]
  const version = /\d+\.\d+\.\d+/.exec(execFileSync('unshare', [...inside, 'containerd', '--version'], { encoding: 'utf8' }))?.[0]
  if (!version?.startsWith(`${expected}.`)) throw new Error(`${suite} has containerd ${version}, but this test needs ${expected}.x`)
  const file = join(cache, 'report.json')
  rmSync(file, { force: true })
  const vitest = ['npx', '--no-install', 'vitest', 'run', '--reporter=verbose', '--reporter=json', `--outputFile=${file}`]
  const env = { ...process.env, QUORATE_SUITE: 'recovery' }
  const { status } = spawnSync('unshare', [...inside, ...vitest, 'test/system/up-containers.test.ts'], { env, stdio: 'inherit' })
  if (status !== 0) process.exitCode = 1
  const tests = (JSON.parse(readFileSync(file, 'utf8')) as Report).testResults.flatMap((result) => result.assertionResults)
  return Object.entries(users).map(([user, title]) => {
    const own = tests.filter(({ fullName }) => fullName.includes(title))
    return { cell: `containerd ${version} (${suite}), ${user}`, passed: own.length > 0 && own.every((test) => test.status === 'passed') }
  })
}

function selectedSuites(): [suite: string, version: string][] {
  const wanted = process.env['CONTAINERD']?.split(/[ ,]+/).filter(Boolean) ?? []
  const known = Object.values(suites)
  const unknown = wanted.find((version) => !known.includes(version))
  if (unknown) throw new Error(`CONTAINERD names the unknown version "${unknown}". Choose from ${known.join(', ')}.`)
  return Object.entries(suites).filter(([, version]) => wanted.length === 0 || wanted.includes(version))
}

function main(): void {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) throw new Error('this test needs root on Debian')
  const cells = selectedSuites().flatMap(([suite, expected]) => testSuite(suite, expected))
  for (const { cell, passed } of cells) console.log(`${passed ? 'PASS' : 'FAIL'}  ${cell}`)
  if (cells.some(({ passed }) => !passed)) process.exitCode = 1
}

main()
