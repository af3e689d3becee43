import { diagnoseLogs } from '../../../files/plain-logs/examine-logs.js'
import { SavedTexts } from '../../../files/plain-logs/saved-texts.js'

/** Returns the texts after they have read one pasted text, or the files of a directory by their paths. */
export function savedTexts(input) {
  const texts = new SavedTexts()
  const isNamed = typeof input === 'string'
  for (const [path, text] of Object.entries(isNamed ? { '': input } : input)) texts.read({ source: path || 'input', path, text, isNamed })
  return texts
}

export const diagnoseText = (input) => diagnoseLogs(savedTexts(input).streams)
