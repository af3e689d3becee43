/** The start and the end of a part of a text. */
export type Span = readonly [from: number, to: number]

/** Returns the span of every group that takes part in a match, if `accepts` takes its text. Each pattern needs the flags `d` and `g`. */
export function groupSpans(text: string, patterns: readonly RegExp[], accepts: (part: string) => boolean = () => true): readonly Span[] {
  const matches = patterns.flatMap((pattern) => [...text.matchAll(pattern)])
  const spans = matches.flatMap(({ indices }): Span[] => indices?.slice(1).filter((span) => span !== undefined) ?? [])
  return spans.filter((span) => accepts(text.slice(...span)))
}

/** Replaces the text of each span. Spans that overlap get one replacement, which is that of the first. */
export function replaceSpans(text: string, spans: readonly Span[], replace: (part: string) => string): string {
  let result = ''
  let end = 0
  for (const [from, to] of spans.toSorted((a, b) => a[0] - b[0] || b[1] - a[1])) {
    if (from >= end) result += text.slice(end, from) + replace(text.slice(from, to))
    end = Math.max(end, to)
  }
  return result + text.slice(end)
}

/** Stands for a value that could be a credential. */
export const hiddenText = '(hidden)'
