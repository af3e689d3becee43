/** Regular expressions come from users, so they use RE2, which matches in linear time. */
import { RE2JS } from 're2js'

export interface Pattern {
  /** Whether the text has a match anywhere. */
  test(text: string): boolean
  /** Every match, up to `max`; all when it is negative. */
  find(text: string, max: number): string[]
}

/** The cache is bounded, because a rule can build patterns from data. */
const cacheSizeMax = 1_000
const cache = new Map<string, Pattern | string>()

/** Returns the compiled pattern or an error message. */
export function patternOf(source: string): Pattern | string {
  let found = cache.get(source)
  if (found === undefined) {
    found = compilePattern(source)
    if (cache.size >= cacheSizeMax) cache.delete(cache.keys().next().value as string)
    cache.set(source, found)
  }
  return found
}

function compilePattern(source: string): Pattern | string {
  try {
    const compiled = RE2JS.compile(source)
    return {
      test: (text) => compiled.matcher(text).find(),
      find(text, max) {
        const matches: string[] = []
        const matcher = compiled.matcher(text)
        while ((max < 0 || matches.length < max) && matcher.find()) matches.push(matcher.group() ?? '')
        return matches
      },
    }
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}
