/** What the commands of drills print. */
import { escapeLine } from '../../base/terminal-text.js'
import type { Drill } from '../../drills/drill.js'
import type { Done } from '../../drills/record.js'
import { namespaceOf } from '../../drills/session.js'
import { table } from '../local/output.js'

const columns = 88

export function listText(drills: readonly Drill[], done: Readonly<Record<string, Done>>): string {
  const rows = drills.map(({ id, area, level, title }) => {
    const its = done[id]
    return [id, area, `${level}`, its ? durationText(its.tookMs) : '', title]
  })
  return table([['DRILL', 'AREA', 'LEVEL', 'FIXED IN', 'TITLE'], ...rows])
}

export function complaintText(drill: Drill, suffix: string): string {
  const where = drill.isClusterWide ? 'the whole cluster, including its hosts and processes' : `namespace ${namespaceOf(drill)}`
  return [
    `${drill.title} (drill ${drill.id}, ${drill.area}, level ${drill.level})`,
    '',
    wrapped(drill.complaint, '  '),
    '',
    `Where to look:   ${where}`,
    `Check your fix:  quorate drill check${suffix}`,
    `Get a hint:      quorate drill hint${suffix}`,
  ].join('\n')
}

export function notYetText(faults: readonly string[], suffix: string): string {
  return [
    'Not fixed yet:',
    ...faults.map((fault) => `  ${escapeLine(fault)}`),
    '',
    'If you have just applied a fix, wait and check again. Kubernetes can take seconds or minutes to retry.',
    `Get a hint: quorate drill hint${suffix}`,
  ].join('\n')
}

export function solutionText({ solution: { fault, find, mend } }: Drill): string {
  const commands = (lines: readonly string[]) => lines.map((line) => `  ${line}`)
  return [wrapped(fault, ''), '', 'How to diagnose it:', ...commands(find), 'One way to fix it:', ...commands(mend)].join('\n')
}

export function durationText(ms: number): string {
  const seconds = Math.round(ms / 1000)
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`
}

function wrapped(text: string, indent: string): string {
  const lines = ['']
  for (const word of text.split(' ')) {
    const line = lines.at(-1) ?? ''
    if (line.length + word.length < columns) lines[lines.length - 1] = line === '' ? word : `${line} ${word}`
    else lines.push(word)
  }
  return lines.map((line) => indent + line).join('\n')
}
