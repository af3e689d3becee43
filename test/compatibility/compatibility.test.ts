/**
 * A program that follows the last release's user docs keeps working. last-release/ lists the names and exit codes that those docs show,
 * one fact a line. This build must provide each, unless breaks.ts names it with its upgrade step.
 *
 * To record a release, build it and run:
 *
 *   QUORATE_RECORD=1 npx vitest run test/compatibility
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../docs/pages.js'
import { isOnPath } from '../support/programs.js'
import { breaks } from './breaks.js'
import { commandNames, componentFlags, errorCodes } from './cli-names.js'
import { runsOfTools, runsWithEmbeddedStore, runsWithEtcd, runsWithoutCluster, runsWithProcessRuntime } from './command-runs.js'
import { documentedNames, isDocumented } from './documented.js'
import { declaredNames, runtimeNames } from './sdk-names.js'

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

/** These commands need containers or a lab, so their JSON keys are not recorded. */
const notRecorded = ['load', 'crictl', 'partition', 'heal', 'build-node-image', 'etcd unfence']

const fileOf = (part: string): string => join(import.meta.dirname, 'last-release', `${part}.txt`)
const recorded = (part: string): string[] => readFileSync(fileOf(part), 'utf8').trimEnd().split(/\r?\n/)

function record(part: string, facts: ReadonlySet<string>): void {
  const names = documentedNames()
  const promised = [...facts].filter((fact) => isDocumented(fact, names))
  writeFileSync(fileOf(part), `${promised.sort().join('\n')}\n`)
}

test.for(Object.entries(parts))('%s of the last release still holds', { timeout: timeoutMs }, async ([part, collect], { skip }) => {
  skip(part === 'runs-with-etcd' && !isOnPath('etcd'), 'etcd is not installed')
  const current = new Set(await collect(root))
  if (process.env.QUORATE_RECORD) record(part, current)
  const expected = recorded(part).filter((fact) => !breaks.some(({ facts }) => facts.test(fact)))
  expect(expected.length).toBeGreaterThan(0)
  expect(expected.filter((fact) => !current.has(fact))).toEqual([])
})

test('every break concerns the last release, and has its upgrade step in the changelog', () => {
  const all = Object.keys(parts).flatMap(recorded)
  const sections = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').split(/^## /m)
  const unreleased = sections.find((section) => section.startsWith('Unreleased')) ?? ''
  expect(breaks.filter(({ facts }) => !all.some((fact) => facts.test(fact)))).toEqual([])
  expect(breaks.filter(({ upgradeStep }) => !unreleased.includes(upgradeStep))).toEqual([])
})

test('every released command that has -o json is run or listed as not recorded', () => {
  const runs = Object.keys(parts).flatMap((part) => (part.startsWith('runs-') ? recorded(part) : []))
  const commands = recorded('commands').flatMap((fact) => /^(.*) -o = json$/.exec(fact)?.[1] ?? [])
  const notRun = commands.filter((command) => !runs.some((run) => run.startsWith(`${command} `) && /-o json.*: /.test(run)))
  expect(notRun.filter((command) => !notRecorded.some((name) => `${command} `.startsWith(`quorate ${name} `)))).toEqual([])
})

test.for([
  ['quorate up --workers VALUE', true],
  ['quorate up --hidden VALUE', false],
  ['quorate up argument 1 is optional', true],
  ['quorate up example -o json (down): .nodes[].name string', true],
  ['quorate up example -o json (down): .nodes[].hidden string', false],
  ['quorate up example: exit 2', true],
  ['startCluster(0).nodes', true],
  ['startCluster(0).nodes = "hidden"', false],
] as const)('the fact "%s" is promised: %s', ([fact, isPromised]) => {
  expect(isDocumented(fact, new Set(['quorate', 'up', '--workers', 'nodes', 'name', 'startCluster']))).toBe(isPromised)
})
