// Summarizes Stryker's results. Pure.

/**
 * @typedef {object} Mutant
 * @property {string} fileName
 * @property {string} status
 * @property {string} replacement
 * @property {{ start: { line: number, column: number } }} location
 */

/** The share of mutants, in percent, that the tests must kill. */
export const requiredPercent = 90

/** A mutant that crashes or hangs the tests fails them too. */
const isKilled = ({ status }) => ['Killed', 'Timeout', 'RuntimeError'].includes(status)
const isCounted = ({ status }) => status !== 'Ignored'

/**
 * @param {readonly Mutant[]} mutants
 * @returns {{ text: string, passed: boolean }}
 */
export function scoreOf(mutants) {
  const total = mutants.filter(isCounted).length
  const killed = mutants.filter(isKilled).length
  if (total === 0) return { text: 'no mutants', passed: true }
  const percent = Math.floor((1000 * killed) / total) / 10
  return { text: `${killed} of ${total} mutants killed (${percent}%)`, passed: percent >= requiredPercent }
}

/**
 * Returns a line for each mutant that the tests accept.
 * @param {readonly Mutant[]} mutants
 * @returns {string[]}
 */
export function survivorLines(mutants) {
  return mutants
    .filter((mutant) => isCounted(mutant) && !isKilled(mutant))
    .toSorted((a, b) => a.fileName.localeCompare(b.fileName) || a.location.start.line - b.location.start.line)
    .map(({ fileName, location: { start }, status, replacement }) => {
      const outcome = status === 'NoCoverage' ? 'no test reaches' : 'the tests accept'
      return `${fileName}:${start.line}:${start.column}: ${outcome} ${replacement.replaceAll(/\s+/g, ' ').slice(0, 80)}`
    })
}
