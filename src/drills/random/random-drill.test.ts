import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { resources } from '../../client/resources.js'
import { createNamespace } from '../namespace.js'
import { create } from '../objects.js'
import { DrillRecord } from '../record.js'
import { checkDrill, type DrillSession, endDrill, runningDrill, startDrill } from '../session.js'
import { type Rehearsal, startRehearsal } from '../testdata/rehearse.js'
import { bookshopSymptoms } from './bookshop-symptoms.js'
import { bookshopObjects } from './bookshop.js'
import { type Breakage, installBookshop } from './break-bookshop.js'
import { isTarget, undoPatchOf } from './mutation.js'
import { randomDrill } from './random-drill.js'

const namespace = 'drill-random'
const directory = mkdtempSync(join(tmpdir(), 'quorate-random-'))
let rehearsal: Rehearsal
let session: DrillSession
const context = () => rehearsal.contextOf(randomDrill(0))

beforeAll(async () => {
  rehearsal = await startRehearsal()
  await rehearsal.clock.advance(10_000)
  session = { ...context(), record: new DrillRecord(directory) }
})
afterEach(() => rehearsal.end(randomDrill(0), context()))
afterAll(async () => {
  await rehearsal.stop()
  rmSync(directory, { recursive: true })
})

async function start(seed: number): Promise<Breakage> {
  await rehearsal.during(startDrill(session, randomDrill(seed)))
  return JSON.parse(session.record.notes().get('fault') ?? '')
}

test.each([1, 2, 3])('the fault of seed %d lasts until it is undone', async (seed) => {
  const { mutation, symptom } = await start(seed)
  expect(runningDrill(session).drill).toMatchObject({ seed, complaint: expect.stringContaining(symptom) })
  await rehearsal.clock.advance(60_000)
  expect((await rehearsal.during(checkDrill(session))).faults).toContain(symptom)
  const original = bookshopObjects(namespace).filter((object) => isTarget(mutation, object))
  const of = Object.values(resources).find(({ resource }) => resource === `${mutation.kind}s`.toLowerCase().replace(/ys$/, 'ies'))
  if (mutation.type === 'delete') await create(context(), ...original)
  else if (of) await session.client.resource(of).patch(namespace, mutation.name, { type: 'json', body: undoPatchOf(mutation, original) })
  await rehearsal.clock.advance(150_000)
  expect((await rehearsal.during(checkDrill(session))).faults).toEqual([])
})

test('a seed repeats its fault', async () => {
  const first = await start(4)
  await rehearsal.during(endDrill(session))
  expect(await start(4)).toEqual(first)
  await rehearsal.during(endDrill(session))
})

test('a drill that was interrupted before its fault does not pass, and can be ended', async () => {
  session.record.begin({ id: 'random', startedAtMs: 0, hints: 0, notes: {} })
  expect((await rehearsal.during(checkDrill(session))).faults).toEqual([expect.stringContaining('interrupted')])
  await rehearsal.during(endDrill(session))
})

const literalAddress = { containers: [{ name: 'web', env: [{ name: 'API_ADDRESS', value: 'api.drill-random.svc:80' }] }] }
const everyAccount = { kind: 'Group', name: 'system:serviceaccounts', apiGroup: 'rbac.authorization.k8s.io' }

test.each([
  ['deployments', 'web', { spec: { template: { spec: literalAddress } } }, /^$/],
  ['deployments', 'db', { spec: { replicas: 0 } }, /db has 0 of 1/],
  ['services', 'api', { spec: { selector: { app: 'web' } } }, /no response from the api/],
  ['networkPolicies', 'api-to-db', { spec: { ingress: [{}] } }, /db accepts more/],
  ['roles', 'config-reader', { rules: [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }] }, /more access than it needs/],
  ['roleBindings', 'api-config', { subjects: [everyAccount] }, /other than the api/],
] as const)('grades a change to %s %s', async (resource, name, body, symptom) => {
  await rehearsal.during(createNamespace(context()).then(() => installBookshop(context())))
  await session.client.resource(resources[resource]).patch(namespace, name, { type: 'strategic', body })
  await rehearsal.clock.advance(10_000)
  expect((await bookshopSymptoms(context())).join()).toMatch(symptom)
})
