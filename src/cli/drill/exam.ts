import type { Command } from 'commander'
import { realRandom, seededRandom } from '../../base/random.js'
import { withExamples } from '../../component-base/help-examples.js'
import { endExam, type ExamStep, goToTask, nextTask, previousTask, resumeExam, startExam } from '../../drills/exam/exam.js'
import { passMark } from '../../drills/exam/plan.js'
import type { DrillSession } from '../../drills/session.js'
import { countingNumber, wholeNumber } from '../local/values.js'
import { type Flags, withDrillSession, subcommand } from './command.js'
import { reportText, taskText } from './exam-text.js'
import { assignmentOf } from './text.js'

interface StartFlags extends Flags {
  readonly minutes?: number
  readonly tasks?: number
  readonly seed?: number
}

const defaults = { minutes: 120, tasks: 16 }
const exitCodes = `\nExit codes: 0 while the exam runs or if you score at least ${passMark}%, 1 if you do not.`

export function addExam(parent: Command): void {
  const exam = parent.command('exam').description('Take a timed practice exam that is weighted like the CKA curriculum')
  withExamples(exam, [
    ['quorate drill exam', 'Start an exam, or show the current task'],
    ['quorate drill exam next', 'Submit the current task and get the next one'],
  ])
  addStart(exam)
  const next = subcommand(exam, 'next', 'Submit the current task, and show the next one or the score report')
  withExamples(next.addHelpText('after', exitCodes), [
    ['quorate drill exam next', 'Submit the current task, even if it is unfinished'],
    ['quorate drill exam next -o json', 'Print the next task as JSON'],
  ]).action((flags: Flags) => show(flags, nextTask))
  addMoves(exam)
  const end = subcommand(exam, 'end', 'Submit the current task, end the exam and show the score report')
  withExamples(end.addHelpText('after', exitCodes), [
    ['quorate drill exam end', 'End the exam early'],
    ['quorate drill exam end -o json', 'Print the score report as JSON'],
  ]).action((flags: Flags) => show(flags, endExam))
}

function addMoves(exam: Command): void {
  const back = subcommand(exam, 'back', 'Submit the current task, and return to the one before it')
  withExamples(back.addHelpText('after', exitCodes), [
    ['quorate drill exam back', 'Continue your work on the previous task'],
    ['quorate drill exam back -o json', 'Print the previous task as JSON'],
  ]).action((flags: Flags) => show(flags, previousTask))
  const goTo = subcommand(exam, 'goto', 'Submit the current task, and show any other one').argument(
    '<number>',
    'Number of the task, starting at 1',
    countingNumber,
  )
  withExamples(goTo.addHelpText('after', exitCodes), [
    ['quorate drill exam goto 3', 'Continue your work on the third task'],
    ['quorate drill exam goto 1 -o json', 'Print the first task as JSON'],
  ]).action((number: number, flags: Flags) => show(flags, (session) => goToTask(session, number)))
}

function addStart(exam: Command): void {
  const start = subcommand(exam, 'start', 'Start an exam, or show the current task of the running one (the default subcommand)', true)
    .option('--minutes <number>', `Time limit in minutes (default: ${defaults.minutes})`, countingNumber)
    .option('--tasks <number>', `Number of tasks (default: ${defaults.tasks})`, countingNumber)
    .option('--seed <number>', 'Seed that makes the choice of tasks repeatable', wholeNumber)
    .addHelpText('after', exitCodes)
    .action((flags: StartFlags) =>
      show(flags, (session) => {
        const { minutes, tasks, seed } = flags
        if (session.record.exam() && (minutes ?? tasks ?? seed) === undefined) return resumeExam(session)
        const random = seed === undefined ? realRandom() : seededRandom(seed)
        return startExam(session, { minutes: minutes ?? defaults.minutes, tasks: tasks ?? defaults.tasks, random })
      }),
    )
  withExamples(start, [
    ['quorate drill exam start', 'Start a full exam'],
    ['quorate drill exam start --minutes 30 --tasks 5', 'Start a short exam'],
  ])
}

function show(flags: Flags, act: (session: DrillSession) => Promise<ExamStep>): Promise<void> {
  return withDrillSession(flags, async (session, suffix) => {
    const step = await act(session)
    const isJson = flags.output === 'json'
    if ('report' in step) {
      if (!step.report.passed) process.exitCode = 1
      return isJson ? JSON.stringify({ finished: true, ...step.report, leftOut: step.leftOut }) : reportText(step.report, step.leftOut)
    }
    const { drill, filesDirectory, ...position } = step.task
    return isJson
      ? JSON.stringify({ finished: false, ...position, task: assignmentOf(drill, filesDirectory) })
      : taskText(step.task, suffix)
  })
}
