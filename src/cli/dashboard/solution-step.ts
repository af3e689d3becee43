/** A drill's solution mixes commands and sentences. The page offers to copy only a command that can run as it is. */
import type { SolutionStep } from '../../dashboard/model.js'

const sentenceStart = /^[A-Z][a-z]*[ ,:]/
/** A word in capitals that is not a variable, a key, a quoted value or the delimiter of a here-document. */
const placeholder = /(?<![\w$<{'"-])[A-Z]{2,}(?![\w=:])/

export function solutionStep(step: string, cluster: string): SolutionStep {
  const text = step.replaceAll('-c CLUSTER', `-c ${cluster}`)
  if (sentenceStart.test(text)) return { kind: 'prose', text }
  // The other lines are the contents of a file.
  const [command = ''] = text.split('\n')
  return { kind: placeholder.test(command) ? 'template' : 'command', text }
}
