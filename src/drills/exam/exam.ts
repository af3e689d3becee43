/**
 * Runs an exam, in which the user can move between the tasks. Each step is saved before the next one begins, so any command continues
 * where an interrupted one stopped. The exam's clock runs only while a task is open. A task keeps its best grade, because the fault of
 * another task can damage finished work.
 */
import { QuorateError } from '../../base/errors.js'
import type { Random } from '../../base/random.js'
import type { Drill } from '../drill.js'
import { disruptionOf, whyUnfit } from '../fit.js'
import type { DrillRecord, Exam, ExamResult } from '../record.js'
import { contextOf, drillNamed, type DrillSession, gradeDrill, requireNoDrill, serveFiles, startDrill } from '../session.js'
import { examDrills, type LeftOut, leftOutOf } from './left-out.js'
import { chooseTasks, type Report, reportOf } from './plan.js'
import { resumeScheduling } from './scheduling.js'
import { removeTask, setAside, taskNamed, taskSession } from './tasks.js'

export interface ExamOptions {
  readonly minutes: number
  readonly tasks: number
  readonly random: Random
}

export interface OpenTask {
  readonly drill: Drill
  /** The position of the task, starting at 1. */
  readonly number: number
  readonly total: number
  readonly leftMs: number
  readonly filesDirectory: string
  /** Whether the task has already earned full credit. */
  readonly completed: boolean
}

/** The open task, or the report of an exam that has ended and has been cleaned up. */
export type ExamStep = { readonly task: OpenTask } | { readonly report: Report; readonly leftOut: LeftOut }

export async function startExam(session: DrillSession, { minutes, tasks, random }: ExamOptions): Promise<ExamStep> {
  const { record, cluster } = session
  requireNoExam(record)
  requireNoDrill(record)
  const candidates = examDrills.filter((drill) => !whyUnfit(drill, cluster))
  if (tasks > candidates.length)
    throw new QuorateError('BadUsage', `only ${candidates.length} drills can run on this cluster`, { remedy: 'Specify fewer tasks.' })
  record.saveExam({
    limitMs: minutes * 60_000,
    tasks: chooseTasks(candidates, tasks, random).map(({ id }) => id),
    results: [],
    current: 0,
    prepared: [],
    openedAtMs: 0,
    phase: 'between',
  })
  try {
    return await resumeExam(session)
  } catch (error) {
    if (!record.ofCurrentTask().running()) record.endExam()
    throw error
  }
}

/** Returns the open task, after setting it up if necessary. Ends the exam if no task or no time is left. */
export async function resumeExam(session: DrillSession): Promise<ExamStep> {
  const { record } = session
  for (;;) {
    const exam = runningExam(record)
    const { tasks, current, phase } = exam
    const id = tasks[current]
    const leftMs = timeLeftMs(session, exam)
    if (id === undefined || leftMs <= 0 || phase === 'over') return finish(session)
    if (phase === 'open') {
      const [drill, own] = [taskNamed(session, id), taskSession(session, id)]
      await serveFiles(own, drill)
      const { filesDirectory } = own.record
      return { task: { drill, number: current + 1, total: tasks.length, leftMs, filesDirectory, completed: isCompleted(exam, current) } }
    }
    await openTask(session, id)
  }
}

/** Grades the open task, and opens the next one. After the last task, it ends the exam. */
export async function nextTask(session: DrillSession): Promise<ExamStep> {
  await submit(session, runningExam(session.record).current + 1)
  return resumeExam(session)
}

/** Grades the open task, and opens the one before it. */
export async function previousTask(session: DrillSession): Promise<ExamStep> {
  const { current } = runningExam(session.record)
  if (current === 0)
    throw new QuorateError('BadUsage', 'this is the first task of the exam', { remedy: 'Run `quorate drill exam` to see it again.' })
  return goToTask(session, current)
}

/** Grades the open task, and opens the one with this number, which starts at 1. */
export async function goToTask(session: DrillSession, number: number): Promise<ExamStep> {
  const { record } = session
  const before = runningExam(record)
  const id = before.tasks[number - 1]
  if (id === undefined)
    throw new QuorateError('BadUsage', `the exam has no task ${number}`, { remedy: `Specify a number from 1 to ${before.tasks.length}.` })
  if (before.phase === 'over' || timeLeftMs(session, before) <= 0) return finish(session)
  if (number - 1 === before.current) return resumeExam(session)
  await submit(session, number - 1)
  change(record, { current: number - 1 })
  const obstacle = await openTask(session, id)
  if (!obstacle) return resumeExam(session)
  // Moving on instead could pass the last task and end the exam.
  change(record, { current: Math.max(0, runningExam(record).tasks.indexOf(before.tasks[before.current] ?? '')) })
  throw new QuorateError('DrillUnfit', `cannot set up task ${number}: ${obstacle.message}`, {
    remedy: 'Run `quorate drill exam` to continue with the task that you left.',
  })
}

/** Grades the open task, and ends the exam. */
export async function endExam(session: DrillSession): Promise<ExamStep> {
  await submit(session, runningExam(session.record).tasks.length)
  return finish(session)
}

/** Throws QuorateError during an exam, in which the commands for single drills would reveal hints and solutions. */
export function requireNoExam(record: DrillRecord): void {
  if (record.exam())
    throw new QuorateError('DrillRunning', 'an exam is running in this cluster', {
      remedy: 'Run `quorate drill exam` to see the current task, or `quorate drill exam end` to end the exam.',
    })
}

function runningExam(record: DrillRecord): Exam {
  const exam = record.exam()
  if (exam) return exam
  throw new QuorateError('NoDrill', 'no exam is running in this cluster', { remedy: 'Run `quorate drill exam` to start one.' })
}

function change(record: DrillRecord, fields: Partial<Exam>): void {
  record.saveExam({ ...runningExam(record), ...fields })
}

const isCompleted = ({ results }: Exam, index: number): boolean => results[index]?.credit === 1

function timeLeftMs({ clock }: DrillSession, { limitMs, results, phase, openedAtMs }: Exam): number {
  return results.reduce((left, result) => left - (result?.tookMs ?? 0), limitMs) - (phase === 'open' ? clock.now() - openedAtMs : 0)
}

/** Opens the current task. If it cannot be set up, this moves to the next one and returns the reason. */
async function openTask(session: DrillSession, id: string): Promise<QuorateError | undefined> {
  const { record, clock } = session
  const exam = runningExam(record)
  const { tasks, results, current } = exam
  await setAllAside(session, exam)
  const [drill, own] = [taskNamed(session, id), taskSession(session, id)]
  const others = exam.prepared.filter((each) => each !== id)
  try {
    if (own.record.running()) await resumeScheduling(contextOf(own, drill))
    else if (!isCompleted(exam, current)) {
      change(record, { prepared: others })
      await startDrill(own, drill)
    }
    change(record, { phase: 'open', prepared: [...others, id], openedAtMs: clock.now() })
    return undefined
  } catch (error) {
    const isSpecificToTask = error instanceof QuorateError && ['DrillUnfit', 'NamespaceTaken', 'ClusterSlow'].includes(error.code)
    if (!isSpecificToTask || own.record.running()) throw error
    // A task that the user could never work on must not count.
    change(
      record,
      results[current] ? { current: current + 1 } : { tasks: tasks.toSpliced(current, 1), results: results.toSpliced(current, 1) },
    )
    return error
  }
}

/** Sets aside every task but the current one, and removes any whose setup was interrupted. */
async function setAllAside(session: DrillSession, { tasks, prepared, current }: Exam): Promise<void> {
  // The other tasks need the API, which may be down until these are undone.
  const breaking = tasks.filter((id) => disruptionOf(drillNamed(id)) === 'components')
  for (const id of new Set([...breaking, ...tasks])) {
    if (!prepared.includes(id)) await removeTask(session, id)
    else if (id !== tasks[current]) await setAside(session, id)
  }
}

/**
 * Grades the open task, and makes the task at index `next` the current one. No process watches the clock, so the check cannot
 * distinguish late work from earlier work. A late visit therefore earns nothing.
 */
async function submit(session: DrillSession, next: number): Promise<void> {
  const { record, clock } = session
  const exam = runningExam(record)
  if (exam.phase !== 'open' || timeLeftMs(session, exam) <= 0) return
  const result = await bestResult(session, exam, exam.current, clock.now() - exam.openedAtMs)
  const results = exam.tasks.map((_, index) => (index === exam.current ? result : (exam.results[index] ?? null)))
  change(record, { results, current: next, phase: 'between' })
  if (next === exam.tasks.length) await regrade(session, exam.current)
}

/** Grades a task, and returns the better of that and its earlier result, with the time of the visit added. */
async function bestResult(session: DrillSession, exam: Exam, index: number, visitMs: number): Promise<ExamResult> {
  const own = taskSession(session, exam.tasks[index] ?? '')
  const earlier = exam.results[index] ?? { credit: 0, tookMs: 0, faults: [] }
  const latest = own.record.running() && !isCompleted(exam, index) ? await gradeDrill(own) : earlier
  return { ...(latest.credit >= earlier.credit ? latest : earlier), tookMs: earlier.tookMs + visitMs }
}

/** Counts the rollouts that have finished, and the work that was done, since the user left a task. */
async function regrade(session: DrillSession, justGraded: number): Promise<void> {
  const exam = runningExam(session.record)
  await setAllAside(session, exam)
  const results = exam.tasks.map(async (id, index) => {
    const result = exam.results[index] ?? null
    return result && index !== justGraded && !disruptionOf(drillNamed(id)) ? bestResult(session, exam, index, 0) : result
  })
  change(session.record, { results: await Promise.all(results) })
}

async function finish(session: DrillSession): Promise<ExamStep> {
  const { record } = session
  const { tasks, results } = runningExam(record)
  change(record, { phase: 'over', current: tasks.length })
  await setAllAside(session, runningExam(record))
  const removals = tasks.map((id) => removeTask(session, id))
  // One failure must not close the connection while the other removals still use it.
  await Promise.allSettled(removals)
  await Promise.all(removals)
  record.endExam()
  return {
    report: reportOf(
      tasks.map((id) => taskNamed(session, id)),
      results,
    ),
    leftOut: leftOutOf(session.cluster, tasks),
  }
}
