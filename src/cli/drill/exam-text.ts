/** Formats the tasks and the score report of an exam. */
import { table } from '../../base/table.js'
import { escapeLine } from '../../base/terminal-text.js'
import { wrapText } from '../../base/wrap-text.js'
import { uncoveredTopics } from '../../drills/curriculum.js'
import type { OpenTask } from '../../drills/exam/exam.js'
import type { LeftOut } from '../../drills/exam/left-out.js'
import type { Report } from '../../drills/exam/plan.js'
import { disruptionOf } from '../../drills/fit.js'
import { drillNamed } from '../../drills/session.js'
import { assignmentLines, columns, durationText, solutionText } from './text.js'

export function taskText({ drill, number, total, leftMs, filesDirectory, completed }: OpenTask, suffix: string): string {
  const isUndone = disruptionOf(drill) === 'components'
  const note = completed ? 'You have already completed this task.' : isUndone && 'Leaving this task undoes it, but you keep its grade.'
  return [
    `Task ${number} of ${total}: ${drill.title} (${drill.domain})`,
    ...assignmentLines(drill, filesDirectory),
    `Time left:       ${durationText(leftMs)}`,
    `${number < total ? 'Submit or skip:' : 'Submit and end:'}  quorate drill exam next${suffix}`,
    ...(total > 1 ? [`Another task:    quorate drill exam goto NUMBER${suffix}`] : []),
    ...(note ? ['', note] : []),
  ].join('\n')
}

export function reportText({ score, passMark, passed, domains, tasks }: Report, leftOut: LeftOut): string {
  const solutions = tasks
    .filter(({ credit }) => credit < 1)
    .map(({ id, title, faults, solution }) =>
      [
        `${title} (drill ${id})`,
        ...faults.map((fault) => `  Remaining: ${escapeLine(fault)}`),
        solutionText({ ...drillNamed(id), solution }),
      ].join('\n'),
    )
  const taskRows = tasks.map(({ id, domain, credit, tookMs }) => [id, domain, `${Math.round(credit * 100)}%`, durationText(tookMs)])
  const domainRows = domains.map((each) => [each.domain, `${each.weight}%`, `${each.tasks}`, `${each.score}%`])
  return [
    ...solutions,
    table([['DRILL', 'DOMAIN', 'CREDIT', 'TIME'], ...taskRows]),
    table([['DOMAIN', 'WEIGHT', 'TASKS', 'SCORE'], ...domainRows]),
    ...leftOutParagraphs(leftOut),
    `You ${passed ? 'passed' : 'did not pass'} with ${score}%. The pass mark is ${passMark}%. The exam has been cleaned up.\n` +
      'The score says nothing about the topics that the exam left out, which are listed above.',
  ].join('\n\n')
}

function leftOutParagraphs({ unfitTopics, clusters, unchosenTopics }: LeftOut): readonly string[] {
  const unfit = [
    'The exam left out the drills that cannot run on this cluster:',
    table([['TOPIC', 'LEFT OUT'], ...unfitTopics.map(({ topic, unfit, total }) => [topic, `${unfit} of ${total}`])]),
    'To include them, take an exam in a lab or another cluster that fits:',
    table([['COMMAND', 'DRILLS'], ...clusters.map(({ command, drills }) => [command, `${drills}`])]),
  ]
  const unchosen = ['These topics had no task. To include more of them, raise --tasks:', ...unchosenTopics.map((topic) => `  ${topic}`)]
  return [
    ...(unfitTopics.length > 0 ? unfit : []),
    ...(unchosenTopics.length > 0 ? [unchosen.join('\n')] : []),
    wrapText(`No drill covers ${uncoveredTopics}.`, columns).join('\n'),
  ]
}
