import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { seededRandom } from '../../base/random.js'
import { resources } from '../../client/resources.js'
import { domains } from '../drill.js'
import { drills } from '../drills.js'
import { DrillRecord } from '../record.js'
import { drillNamed, endDrill, type DrillSession, startDrill } from '../session.js'
import { type Rehearsal, startRehearsal } from '../testdata/rehearse.js'
import { type ExamStep, endExam, nextTask, requireNoExam, resumeExam, startExam } from './exam.js'
import { chooseTasks, reportOf } from './plan.js'

const directory = mkdtempSync(join(tmpdir(), 'quorate-exam-'))
let rehearsal: Rehearsal
let session: DrillSession
beforeAll(async () => {
  rehearsal = await startRehearsal()
  await rehearsal.clock.advance(10_000)
  session = { ...rehearsal.contextOf(drillNamed('cart')), record: new DrillRecord(directory) }
})
afterAll(async () => {
  await rehearsal.stop()
  rmSync(directory, { recursive: true })
})

const run = (command: (session: DrillSession) => Promise<ExamStep>) => rehearsal.during(command(session))
const plan = (...tasks: string[]) => session.record.saveExam({ limitMs: 60_000, tasks, results: [], phase: 'between' })
const scaleNewsletter = () =>
  session.client.resource(resources.deployments).patch('drill-newsletter', 'newsletter', { type: 'merge', body: { spec: { replicas: 1 } } })

async function expectCleanedUp(): Promise<void> {
  const { items } = await session.client.resource(resources.namespaces).list()
  expect(items.filter(({ metadata }) => metadata.name?.startsWith('drill-'))).toEqual([])
  expect(readdirSync(directory)).toEqual([])
}

test('the tasks follow the weights of the curriculum, and a seed repeats them', () => {
  const choose = (seed: number) => chooseTasks(drills, 20, seededRandom(seed))
  expect(domains.map((domain) => choose(1).filter((drill) => drill.domain === domain).length)).toEqual([6, 5, 4, 3, 2])
  expect(choose(1)).toEqual(choose(1))
  expect(choose(1)).not.toEqual(choose(2))
})

test('the score weights the domains that had tasks, and 66% passes', () => {
  const report = (...credits: number[]) =>
    reportOf(
      ['payments', 'invoices'].map(drillNamed),
      credits.map((credit) => ({ credit, tookMs: 0, faults: [] })),
    )
  expect(report(1)).toMatchObject({ score: 75, passed: true })
  expect(report(0.66, 0.66)).toMatchObject({ score: 66, passed: true })
  expect(report(0.66, 0.65)).toMatchObject({ score: 65, passed: false })
})

test('an exam grades each task, with partial credit, and cleans up', async () => {
  plan('newsletter', 'receipts', 'preview')
  expect(await run(resumeExam)).toMatchObject({ task: { drill: { id: 'newsletter' }, number: 1, total: 3 } })
  expect(() => requireNoExam(session.record)).toThrow('an exam is running')
  await scaleNewsletter()
  await run(nextTask)
  const metadata = { name: 'incident', namespace: 'drill-receipts' }
  await session.client.resource(resources.configMaps).create({ metadata, data: { container: 'printer' } })
  expect(await run(resumeExam)).toMatchObject({ task: { drill: { id: 'receipts' }, number: 2 } })
  await run(nextTask)
  expect(existsSync(join(session.record.filesDirectory, 'base/kustomization.yaml'))).toBe(true)
  expect(await run(nextTask)).toMatchObject({
    report: { score: 42, passed: false, tasks: [{ credit: 1 }, { credit: 0.5 }, { credit: 0 }] },
  })
  await expectCleanedUp()
})

test.each([nextTask, endExam, resumeExam])('work after the time is up earns nothing: %#', async (command) => {
  plan('newsletter', 'cart')
  await run(resumeExam)
  await rehearsal.clock.advance(60_000)
  await scaleNewsletter()
  expect(await run(command)).toMatchObject({ report: { score: 0, tasks: [{ credit: 0 }, { credit: 0 }] } })
  await expectCleanedUp()
})

test('an interrupted setup is repeated instead of graded, and a task that does not fit is left out', async () => {
  await rehearsal.during(startDrill(session, drillNamed('newsletter')))
  await scaleNewsletter()
  plan('newsletter', 'storefinder')
  expect(await run(nextTask)).toMatchObject({ task: { number: 1, total: 2 } })
  expect(await run(nextTask)).toMatchObject({ report: { tasks: [{ id: 'newsletter', credit: 0 }] } })
})

test('an exam starts only with enough drills, and not while a drill of an earlier release is running', async () => {
  const start = (tasks: number) => run(() => startExam(session, { minutes: 5, tasks, random: seededRandom(1) }))
  await expect(start(1000)).rejects.toMatchObject({ code: 'BadUsage' })
  writeFileSync(join(directory, 'drill.json'), JSON.stringify({ id: 'cart', startedAtMs: 0, hints: 1, notes: {} }))
  await expect(start(1)).rejects.toMatchObject({ code: 'DrillRunning' })
  await rehearsal.during(endDrill(session))
  await expect(run(nextTask)).rejects.toMatchObject({ code: 'NoDrill' })
  await expectCleanedUp()
})
