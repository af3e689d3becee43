/** Formats the output of the drill commands. */
import { table } from '../../base/table.js'
import { escapeLine } from '../../base/terminal-text.js'
import { wrapText } from '../../base/wrap-text.js'
import type { Drill } from '../../drills/drill.js'
import { runsOnText } from '../../drills/fit.js'
import type { Done } from '../../drills/record.js'
import { namespaceOf } from '../../drills/session.js'

export const columns = 88

/** Returns the keys that describe a drill in JSON output. */
export const summaryOf = ({ id, area, domain, level, title }: Drill) => ({ id, area, domain, level, title })

/** Returns the JSON output for a drill that has started. */
export function assignmentOf(drill: Drill, filesDirectory: string): object {
  return {
    ...summaryOf(drill),
    complaint: drill.complaint,
    ...(drill.isClusterWide ? {} : { namespace: namespaceOf(drill) }),
    ...(drill.files ? { filesDirectory } : {}),
    ...(drill.seed === undefined ? {} : { seed: drill.seed }),
  }
}

export function listText(drills: readonly Drill[], done: Readonly<Record<string, Done>>): string {
  const rows = drills.map((drill) => {
    const { id, area, domain, level, title } = drill
    const its = done[id]
    return [id, area, domain, `${level}`, runsOnText(drill), its ? durationText(its.tookMs) : '', title]
  })
  return table([['DRILL', 'AREA', 'DOMAIN', 'LEVEL', 'RUNS ON', 'FIXED IN', 'TITLE'], ...rows])
}

/** Every fault with a namespace gets the same words, so that they do not reveal which causes are outside it. */
function placeOf(drill: Drill): string {
  if (drill.isClusterWide) return 'the whole cluster, including its hosts and processes'
  return `namespace ${namespaceOf(drill)}${drill.isTask ? '' : ' first, but the cause can be elsewhere'}`
}

/** Returns the lines that state a drill's problem and where to work on it. */
export function assignmentLines(drill: Drill, filesDirectory: string): readonly string[] {
  return [
    '',
    ...wrapText(drill.complaint, columns, '  '),
    '',
    `${drill.isTask ? 'Where to work:' : 'Where to look:'}   ${placeOf(drill)}`,
    ...(drill.files ? [`Files:           ${filesDirectory}`] : []),
    ...(drill.seed === undefined ? [] : [`Seed:            ${drill.seed}`]),
  ]
}

export function complaintText(drill: Drill, filesDirectory: string, suffix: string): string {
  return [
    `${drill.title} (drill ${drill.id}, ${drill.area}, level ${drill.level})`,
    ...assignmentLines(drill, filesDirectory),
    `${drill.isTask ? 'Check your work:' : 'Check your fix: '} quorate drill check${suffix}`,
    `Get a hint:      quorate drill hint${suffix}`,
  ].join('\n')
}

export function doneText(drill: Drill, tookMs: number): string {
  const outcome = drill.needsEmptyHosts ? 'The cluster that you built keeps running.' : 'The drill has been cleaned up.'
  return `${drill.isTask ? 'Done' : 'Fixed'} in ${durationText(tookMs)}. ${outcome}\n\n${solutionText(drill)}`
}

export function notYetText({ isTask }: Drill, faults: readonly string[], suffix: string): string {
  return [
    isTask ? 'Not done yet:' : 'Not fixed yet:',
    ...faults.map((fault) => `  ${escapeLine(fault)}`),
    '',
    'If you have just made a change, wait and check again. Kubernetes can take seconds or minutes to retry.',
    `Get a hint: quorate drill hint${suffix}`,
  ].join('\n')
}

export function solutionText({ isTask, solution: { fault, find, mend } }: Drill): string {
  // A here-document ends only at an unindented delimiter, so a command of several lines is printed as it is.
  const section = (heading: string, commands: readonly string[]) =>
    commands.length === 0 ? [] : [heading, ...commands.map((command) => (command.includes('\n') ? command : `  ${command}`))]
  return [
    ...wrapText(fault, columns),
    '',
    ...section(isTask ? 'What to check first:' : 'How to diagnose it:', find),
    ...section(isTask ? 'One way to do it:' : 'One way to fix it:', mend),
  ].join('\n')
}

export function durationText(ms: number): string {
  const seconds = Math.round(ms / 1000)
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`
}
