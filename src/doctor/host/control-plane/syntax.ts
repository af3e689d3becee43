/** Searches for the change of one line that makes a manifest valid again. */
import { editDistance } from '../../objects/typos.js'
import { type Edit, replaceLine } from './edits.js'
import { type ManifestFile, parseManifest } from './manifests.js'

const typosMax = 2
/** Each attempt parses the whole file. */
const attemptsMax = 200

/** `models` are the texts of valid manifests of the same component. */
export function lineRepair(
  { file, text }: ManifestFile,
  models: readonly string[],
): { line: number; remedy: string; edit: Edit } | undefined {
  const known = [...new Set(models.flatMap((model) => model.split('\n')))]
  const lines = text.split('\n')
  const attempts = lines.flatMap((line, at) =>
    known.includes(line) ? [] : candidatesFor(line, lines[at - 1] ?? '', known).map((replacement) => ({ at, replacement })),
  )
  const found = attempts.slice(0, attemptsMax).find(({ at, replacement }) => {
    const repaired = parseManifest(file, lines.with(at, replacement).join('\n'))
    return 'pod' in repaired && repaired.warnings.length === 0
  })
  if (!found) return undefined
  const line = found.at + 1
  return { line, remedy: `Change line ${line} to "${found.replacement}".`, edit: replaceLine(line, found.replacement) }
}

/** Returns the line with the indentation of the previous line, and with each similar key of the models. Its value stays. */
function candidatesFor(line: string, previous: string, known: readonly string[]): readonly string[] {
  const indented = (/^ */.exec(previous)?.[0] ?? '') + line.trim()
  const [, key = '', value = ''] = /^(\s*(?:- )?\S+)(.*)$/.exec(line) ?? []
  const isSimilar = (a: string, b: string) => editDistance(a.trim(), b.trim()) <= typosMax
  const keys = known.flatMap((each) => /^ *(?:- )?\w+:/.exec(each) ?? []).filter((each) => isSimilar(each, key))
  const whole = known.filter((each) => isSimilar(each, line))
  return [...new Set([indented, ...keys.map((each) => each + value), ...whole])].filter((each) => each !== line && each.trim() !== '')
}
