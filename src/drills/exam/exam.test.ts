import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { seededRandom } from '../../base/random.js'
import { resources } from '../../client/resources.js'
import { domains } from '../drill.js'
import { drills } from '../drills.js'
import { disruptionOf } from '../fit.js'
import { DrillRecord } from '../record.js'
import { drillNamed, endDrill, type DrillSession, startDrill } from '../session.js'
import { clusterScopedState, type Rehearsal, startRehearsal } from '../testdata/rehearse.js'
import { endExam, type ExamStep, goToTask, nextTask, previousTask, requireNoExam, resumeExam, startExam } from './exam.js'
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
/** Stores an exam in the format of the releases that could not go back. */
const store = (exam: object) => writeFileSync(join(directory, 'drill-exam.json'), JSON.stringify({ limitMs: 60_000, ...exam }))
const plan = (...tasks: string[]) => store({ tasks, results: [], phase: 'between' })
const goTo = (number: number) => run(() => goToTask(session, number))
const creditsOf = (step: ExamStep) => ('report' in step ? step.report.tasks.map(({ credit }) => credit) : [])
const patchDeployment = (name: string, spec: object) =>
  session.client.resource(resources.deployments).patch(`drill-${name}`, name, { type: 'merge', body: { spec } })
const scaleNewsletter = () => patchDeployment('newsletter', { replicas: 1 })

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
  expect(existsSync(join(session.record.ofCurrentTask().filesDirectory, 'base/kustomization.yaml'))).toBe(true)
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

test('an earlier task keeps its objects, its files and its time', async () => {
  plan('receipts', 'preview', 'cart')
  const configMaps = session.client.resource(resources.configMaps)
  await run(resumeExam)
  await configMaps.create({ metadata: { name: 'incident', namespace: 'drill-receipts' }, data: { container: 'printer' } })
  await rehearsal.clock.advance(20_000)
  await run(nextTask)
  const { filesDirectory } = session.record.ofCurrentTask()
  writeFileSync(join(filesDirectory, 'mine.yaml'), '')
  await run(nextTask)
  expect(await run(previousTask)).toMatchObject({ task: { number: 2, filesDirectory } })
  expect(readdirSync(filesDirectory)).toContain('mine.yaml')
  await goTo(1)
  await configMaps.patch('drill-receipts', 'incident', { type: 'merge', body: { data: { order: 'A-70413' } } })
  await rehearsal.clock.advance(20_000)
  expect(await goTo(3)).toMatchObject({ task: { leftMs: expect.closeTo(20_000, -4) } })
  expect(creditsOf(await run(nextTask))).toEqual([1, 0, 0])

  const keptWork = join(directory, 'drill-work')
  expect(readdirSync(keptWork, { recursive: true })).toContainEqual(expect.stringContaining('mine.yaml'))
  rmSync(keptWork, { recursive: true })
  await expectCleanedUp()
})

test.each([
  [0, 1],
  [60_000, 0],
])('work on a task that was left %d ms ago earns %d', async (elapsedMs, credit) => {
  plan('newsletter', 'cart')
  await run(resumeExam)
  await run(nextTask)
  await rehearsal.clock.advance(elapsedMs)
  await scaleNewsletter()
  expect(creditsOf(await run(endExam))).toEqual([credit, 0])
})

test('the tasks that cordon or taint nodes keep their work, and do not hinder or solve each other', async () => {
  const before = await clusterScopedState(rehearsal.contextOf(drillNamed('cart')))
  plan('fraudcheck', 'wishlist', 'stock', 'fanswap')
  await run(resumeExam)
  await patchDeployment('fraudcheck', { template: { spec: { tolerations: [{ operator: 'Exists' }] } } })
  for (const number of [2, 3, 4, 2, 3, 1]) {
    await goTo(number)
    await rehearsal.clock.advance(5_000)
  }
  await patchDeployment('fraudcheck', { template: { spec: { nodeSelector: { 'shop.example.com/dedicated': 'fraud' } } } })
  await rehearsal.clock.advance(10_000)
  expect(creditsOf(await run(endExam))).toEqual([1, 0, 0, 0])
  expect(await clusterScopedState(rehearsal.contextOf(drillNamed('cart')))).toEqual(before)
})

test('a node is off only while its task is open and unsolved', async () => {
  const off = new Set<string>()
  const kill = async (node: string) => `${off.add(node).size}`
  const start = async (node: string) => `${off.delete(node)}`
  const powered = { ...session, cluster: { ...session.cluster, kill, start, isOn: async (node: string) => !off.has(node) } }
  const offAfter = (command: typeof nextTask) => run(() => command(powered)).then(() => off.size)
  plan('warehouse', 'cart')
  expect([await offAfter(resumeExam), await offAfter(nextTask), await offAfter(previousTask)]).toEqual([1, 0, 1])
  off.clear()
  expect([await offAfter(nextTask), await offAfter(previousTask)]).toEqual([0, 0])
  expect(creditsOf(await run(endExam))).toEqual([1, 0])
})

test('all tasks that disrupt nothing can be set up together, stay unsolved, and leave nothing behind', async () => {
  const context = rehearsal.contextOf(drillNamed('cart'))
  const before = await clusterScopedState(context)
  const ids = drills.filter((drill) => !disruptionOf(drill)).map(({ id }) => id)
  plan(...ids)
  let step = await run(resumeExam)
  while ('task' in step) step = await run(nextTask)
  expect(creditsOf(step)).toEqual(ids.map(() => 0))
  expect(await clusterScopedState(context)).toEqual(before)
})

test('a move to a task that does not exist or fit leaves the exam running', async () => {
  plan('cart', 'storefinder')
  await run(resumeExam)
  await expect(run(previousTask)).rejects.toThrow('first task')
  await expect(goTo(3)).rejects.toThrow('no task 3')
  await expect(goTo(2)).rejects.toThrow('cannot set up task 2')
  expect(await run(resumeExam)).toMatchObject({ task: { number: 1, total: 1 } })
  await run(endExam)
})

test('an exam of an earlier release keeps its grades, its clock and the work on its open task', async () => {
  await rehearsal.during(startDrill(session, drillNamed('newsletter')))
  store({ tasks: ['receipts', 'newsletter'], results: [{ credit: 0.5, tookMs: 10_000, faults: [] }], phase: 'open' })
  await scaleNewsletter()
  await rehearsal.clock.advance(20_000)
  expect(await run(resumeExam)).toMatchObject({ task: { number: 2, leftMs: expect.closeTo(30_000, -4) } })
  await run(previousTask)
  expect(creditsOf(await run(endExam))).toEqual([0.5, 1])
  await expectCleanedUp()
})
