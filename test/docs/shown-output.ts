/** Turns the output that a page shows into a pattern for the output of its commands. */
import type { Block } from './pages.js'

/** Returns a pattern for the whole output of the `console` blocks. `...` matches any text, and a duration such as `2s` matches any other. */
export function shownOutput(blocks: readonly Block[]): RegExp {
  const shown = blocks
    .filter(({ language, runs }) => language === 'console' && runs)
    .flatMap(({ text }) => text.split('\n'))
    .filter((line) => !line.startsWith('$ '))
    .join('\n')
  const parts = shown.split(/\s*(?:\.{3}\s*)+/).map(patternOf)
  return new RegExp(`^${parts.join('.*')}\\n$`, 's')
}

function patternOf(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replace(/\b\d+s\b/g, '\\d+s')
}
