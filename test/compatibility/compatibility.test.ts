/**
 * Programs written for a release keep working. Each folder in releases/ lists the public interface of one release, one fact a line, and
 * this build must still provide every line. Never edit these files: add a new name and keep the old one.
 *
 * To record a release, build it and run:
 *
 *   QUORATE_RECORD=VERSION npx vitest run test/compatibility
 *
 * QUORATE_CHECKOUT names another built checkout to record or to test instead of this one.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { isOnPath } from '../support/programs.js'
import { releases } from '../support/releases.js'
import { commandNames, componentFlags, errorCodes } from './cli-names.js'
import { runsOfTools, runsWithEmbeddedStore, runsWithEtcd, runsWithoutCluster, runsWithProcessRuntime } from './command-runs.js'
import { declaredNames, runtimeNames } from './sdk-names.js'

const root = resolve(process.env.QUORATE_CHECKOUT ?? join(import.meta.dirname, '../..'))
const records = join(import.meta.dirname, 'releases')
const recording = process.env.QUORATE_RECORD
const timeoutMs = 180_000

const parts: Record<string, (root: string) => string[] | Promise<string[]>> = {
  'sdk-types': declaredNames,
  'sdk-runtime': runtimeNames,
  commands: commandNames,
  'component-flags': componentFlags,
  'error-codes': errorCodes,
  'runs-without-cluster': runsWithoutCluster,
  'runs-with-embedded-store': runsWithEmbeddedStore,
  'runs-with-etcd': runsWithEtcd,
  'runs-with-process-runtime': runsWithProcessRuntime,
  'runs-of-tools': runsOfTools,
}

/** Error codes that cannot occur because the feature whose absence they reported exists. */
const obsolete = new Set(['NotImplemented'])

/** These commands need containers or a lab, so their JSON keys are not recorded. */
const notRecorded = ['load', 'crictl', 'partition', 'heal', 'build-node-image', 'etcd unfence']

function recorded(part: string): { release: string; fact: string }[] {
  return readdirSync(records).flatMap((release) => {
    const file = join(records, release, `${part}.txt`)
    const facts = existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split(/\r?\n/) : []
    return facts.map((fact) => ({ release, fact }))
  })
}

test.for(Object.entries(parts))('%s of every release still holds', { timeout: timeoutMs }, async ([part, collect], { skip }) => {
  skip(part === 'runs-with-etcd' && !isOnPath('etcd'), 'etcd is not installed')
  const current = new Set(await collect(root))
  if (recording) {
    mkdirSync(join(records, recording), { recursive: true })
    writeFileSync(join(records, recording, `${part}.txt`), `${[...current].sort().join('\n')}\n`)
  }
  const expected = recorded(part)
  expect(expected.length).toBeGreaterThan(0)
  expect(
    expected.filter(({ fact }) => !current.has(fact) && !obsolete.has(fact)).map(({ release, fact }) => `${release}: ${fact}`),
  ).toEqual([])
})

test('every released command that has -o json is run or listed as not recorded', () => {
  const runs = Object.keys(parts).flatMap((part) => (part.startsWith('runs-') ? recorded(part).map(({ fact }) => fact) : []))
  const commands = recorded('commands').flatMap(({ fact }) => /^(.*) -o = json$/.exec(fact)?.[1] ?? [])
  const notRun = commands.filter((command) => !runs.some((run) => run.startsWith(`${command} `) && /-o json.*: [.[]/.test(run)))
  expect(notRun.filter((command) => !notRecorded.some((name) => `${command} `.startsWith(`quorate ${name} `)))).toEqual([])
})

// A release is recorded before its commit exists, so there can be one more record.
test('every release is recorded', () => {
  expect(readdirSync(records).length - releases.length).toBeOneOf([0, 1])
})
