/** Compares Quorate with kube-apiserver on generated requests. docs/internals/test-suites.md describes the variables. */
import { randomInt } from 'node:crypto'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseJson, stringifyJson } from '../../../../src/api/codec/exact-json.js'
import type { Schema } from '../../../../src/api/schema/schema.js'
import { messageOf } from '../../../../src/base/errors.js'
import { upstreamOutput } from '../../../support/kubernetes/binaries.js'
import { serveWebhooks } from '../crd-versions/webhooks.js'
import { Corpus } from './corpus.js'
import { Dice } from './dice.js'
import { knownDifferences } from './known-differences.js'
import { entryFor } from './ledger.js'
import type { Resource } from './resources.js'
import { fixed, Run } from './run.js'
import { type Intensity, Sequence } from './sequence.js'
import { newPlanes, start } from './servers.js'
import { describeStep, type Step } from './step.js'
import { summarize } from './summary.js'
import { runAll, type Task } from './schedule.js'

/** A resource's first task repeats until it has used every verb, but with at most this many sequences. */
const coverageAttempts = 30

function numberFrom(variable: string, fallback: number): number {
  const value = Number(process.env[variable] || fallback)
  if (!(value >= 0)) throw new Error(`${variable} must be a number that is not negative, but it is "${process.env[variable]}".`)
  return value
}

function selected(resources: readonly Resource[]): readonly Resource[] {
  const kinds = process.env['KINDS']?.split(/[ ,]+/).filter(Boolean) ?? []
  const unknown = kinds.find((kind) => !resources.some((each) => each.kind === kind))
  if (unknown) throw new Error(`KINDS has "${unknown}", which is not served. Choose from ${resources.map(({ kind }) => kind).join(', ')}.`)
  return kinds.length > 0 ? resources.filter(({ kind }) => kinds.includes(kind)) : resources
}

function fieldCount(schema: Schema, seen = new Set<Schema>()): number {
  if (schema.kind === 'scalar' || seen.has(schema)) return 0
  seen.add(schema)
  if (schema.kind !== 'struct') return fieldCount(schema.element, seen)
  return schema.fields.reduce((sum, field) => sum + 1 + fieldCount(field.schema, seen), 0)
}

async function explore(run: Run, all: readonly Resource[], seed: number, minutes: number, intensity: Intensity): Promise<boolean> {
  const resources = selected(all)
  const [dice, corpus] = [new Dice(seed), await Corpus.collect(all)]
  const weights = new Map(resources.map((each) => [each, Math.sqrt(Math.max(...each.endpoints.map(({ schema }) => fieldCount(schema))))]))
  const startMs = performance.now()
  const elapsedMinutes = (): number => (performance.now() - startMs) / 60_000
  const progress = setInterval(() => {
    console.log(`Minute ${Math.round(elapsedMinutes())}: ${run.coverage.requests} requests, ${run.unlisted.size} unlisted differences`)
  }, 60_000).unref()
  // Each task has its own dice, so that its requests do not depend on the order in which concurrent tasks run.
  function taskOf(resource: Resource): Task {
    const source = { dice: new Dice(dice.below(2 ** 32)), corpus }
    async function play(): Promise<void> {
      let attempts = 0
      do await run.explore(new Sequence(source, resource, run.coverage, intensity).steps())
      while (++attempts < coverageAttempts && !run.coverage.isComplete(resource))
    }
    return { resource, run: play }
  }
  function* tasks(): Generator<Task> {
    yield* resources.map(taskOf)
    while (elapsedMinutes() < minutes) yield taskOf(dice.weighted(resources, (each) => weights.get(each) ?? 1))
  }
  await runAll(tasks())
  clearInterval(progress)
  return summarize(run, resources, seed)
}

async function replay(run: Run, file: string): Promise<boolean> {
  let isListed = true
  const steps = parseJson(readFileSync(file, 'utf8')) as Step[]
  for (const [index, { step, outcomes, differences }] of (await run.execute(fixed(steps))).entries()) {
    console.log(`> ${describeStep(step)}\n  Kubernetes: ${stringifyJson(outcomes[0])}\n  Quorate:    ${stringifyJson(outcomes[1])}`)
    for (const difference of differences) {
      const entry = entryFor(knownDifferences, steps.slice(0, index + 1), difference)
      console.log(`  ${entry ? 'Listed' : 'Unlisted'}: ${difference.summary}\n      ${entry?.reason ?? difference.detail}`)
      if (!entry) isListed = false
    }
  }
  return isListed
}

async function main(): Promise<boolean> {
  const [seed, minutes, shrinkAttempts] = [numberFrom('SEED', randomInt(1e6)), numberFrom('MINUTES', 5), numberFrom('SHRINK', 300)]
  const intensity = { steps: numberFrom('STEPS', 10), changes: numberFrom('CHANGES', 2) }
  const output = join(upstreamOutput, 'differential', String(seed))
  const planes = newPlanes(process.env['QUORATE'] || undefined)
  const webhooks = await serveWebhooks()
  async function close(): Promise<void> {
    webhooks.close()
    await Promise.all(planes.map((plane) => plane.close()))
  }
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void close().then(() => process.exit(1)))
  try {
    console.log('Starting kube-apiserver and Quorate')
    const [resources] = await Promise.all([start(planes[0], webhooks), start(planes[1], webhooks)])
    const run = new Run(planes, output, shrinkAttempts)
    if (process.env['REPLAY']) return await replay(run, process.env['REPLAY'])
    mkdirSync(output, { recursive: true })
    console.log(`Comparing with SEED=${seed} MINUTES=${minutes}`)
    return await explore(run, resources, seed, minutes, intensity)
  } catch (error) {
    for (const plane of planes) plane.checkRunning()
    throw error
  } finally {
    await close()
  }
}

main().then(
  (isSame) => process.exit(isSame ? 0 : 1),
  (error: unknown) => {
    console.error(messageOf(error))
    process.exit(2)
  },
)
