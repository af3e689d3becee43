/** Reads, builds and checks the cases in cases/TOPIC/NAME.yaml. README.md describes their format. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { parseYamlFile } from '../../../src/api/codec/yaml/yaml-file.js'
import { ignoreNotFound } from '../../../src/api/status.js'
import type { Client } from '../../../src/client/client.js'
import { resources } from '../../../src/client/resources.js'
import type { Cause } from '../../../src/doctor/verdict/diagnose.js'
import { headlineMax, proseLength } from '../../../src/doctor/logs/shorten.js'
import { expectCommandRules } from '../../../src/doctor/testdata/command-rules.js'
import type { FleetNode } from '../../../src/sdk/index.js'
import { applyObjects, definitions, type Objects } from './objects.js'

export interface Case {
  /** The file's path without its extension, such as "rbac/wrong-group". */
  readonly name: string
  readonly namespace: string
  readonly source: string
  readonly symptom: string
  readonly cause: string
  readonly nodes?: number | readonly FleetNode[]
  readonly objects: Objects
  readonly steps?: readonly Objects[]
  readonly expect: 'healthy' | readonly string[]
}

const stepMs = 20_000
/** The doctor gives some objects ten minutes before it reports them. */
export const settleMs = 11 * 60_000

const folder = join(import.meta.dirname, 'cases')

/** Returns the cases whose names start with `prefix`. */
export function readCases(prefix: string): Case[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.yaml') && file.startsWith(prefix))
    .sort()
    .map((file, index) => {
      // The doctor prints the namespace, so a descriptive name could satisfy an expectation.
      const namespace = `case-${String(index).replace(/\d/g, (digit) => 'bcdfghjklm'.charAt(Number(digit)))}`
      const text = readFileSync(join(folder, file), 'utf8').replaceAll('$NS', namespace)
      const read = { ...(parseYamlFile(text, file) as object), name: file.replace(/\.yaml$/, ''), namespace } as Case
      if (!read.source || !read.symptom || !read.cause || !read.expect?.length)
        throw new Error(`${file} needs source, symptom, cause and expect`)
      return read
    })
}

/** Applies the objects and then the steps of all cases together. `wait` lets time pass in the cluster. */
export async function buildCases(client: Client, cases: readonly Case[], wait: (ms: number) => Promise<unknown>): Promise<void> {
  await applyObjects(client, '', definitions)
  for (const { namespace } of cases) await applyObjects(client, '', { [`Namespace/${namespace}`]: {} })
  for (const { namespace } of cases)
    while (!(await ignoreNotFound(client.resource(resources.serviceAccounts).get(namespace, 'default')))) await wait(1000)
  const rounds = Math.max(...cases.map(({ steps = [] }) => steps.length))
  const { metadata } = await client.resource(resources.namespaces).get('', cases[0]?.namespace ?? 'default')
  const runMs = Date.parse(metadata.creationTimestamp ?? '') + rounds * stepMs + settleMs
  for (let round = 0; round <= rounds; round++) {
    await wait(round === 0 ? 1000 : stepMs)
    for (const { name, namespace, objects, steps = [] } of cases)
      await applyObjects(client, namespace, withTimes([objects, ...steps][round] ?? {}, runMs)).catch((cause) => {
        throw new Error(`cannot build the case ${name}`, { cause })
      })
  }
}

/** Returns the objects with each "$AGO(N)" replaced by the time N minutes before the doctor runs. */
function withTimes(objects: Objects, runMs: number): Objects {
  const timeOf = (_: string, minutes: string): string => new Date(runMs - Number(minutes) * 60_000).toISOString()
  return JSON.parse(JSON.stringify(objects).replace(/\$AGO\((\d+)\)/g, timeOf)) as Objects
}

export function expectCause(each: Case, causes: readonly Cause[] | undefined): void {
  expectCommandRules(causes ?? [])
  expect(causes?.map(({ cause }) => cause).filter((cause) => proseLength(cause) > headlineMax)).toEqual([])
  const reported = causes?.map(({ cause, advice, commands }) => [cause, advice, ...commands].join(' | '))
  expect(reported, reported?.join('\n')).toHaveLength(each.expect === 'healthy' ? 0 : 1)
  if (each.expect !== 'healthy') for (const pattern of each.expect) expect(reported?.[0], reported?.[0]).toMatch(new RegExp(pattern))
}
