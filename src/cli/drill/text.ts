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
  return table([['DRILL', 'AREA', 'LEVEL', 'DONE IN', 'TITLE'], ...rows])
}

export function complaintText(drill: Drill, suffix: string): string {
  const where = drill.isClusterWide ? 'the cluster as a whole, from this machine' : `namespace ${namespaceOf(drill)}`
  return [
    `${drill.title} (drill ${drill.id}, ${drill.area}, level ${drill.level})`,
    '',
    wrapped(drill.complaint, '  '),
    '',
    `Look at:  ${where}`,
    `Mended?   quorate drill check${suffix}`,
    `Stuck?    quorate drill hint${suffix}`,
  ].join('\n')
}

export function notYetText(faults: readonly string[], suffix: string): string {
  return [
    'Not yet:',
    ...faults.map((fault) => `  ${escapeLine(fault)}`),
    '',
    'If you have just mended it: what failed is often tried again only after some seconds, or minutes.',
    `Stuck?    quorate drill hint${suffix}`,
  ].join('\n')
}

export function solutionText({ solution: { fault, find, mend } }: Drill): string {
  const commands = (lines: readonly string[]) => lines.map((line) => `  ${line}`)
  return [wrapped(fault, ''), '', 'How to find it fast:', ...commands(find), 'One way to mend it:', ...commands(mend)].join('\n')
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
