/** A syntax or type error in an expression. */
export interface Issue {
  readonly message: string
  /** Offset in the source. */
  readonly at: number
}

/** Aborts parsing at the first syntax error. */
export class CelSyntaxError extends Error {
  constructor(readonly issue: Issue) {
    super(issue.message)
  }
}

/** Formats an issue as cel-go does, with the position, the message, the source line and a caret. */
export function issueText(source: string, { message, at }: Issue): string {
  const before = source.slice(0, at)
  const line = before.split('\n').length
  const start = before.lastIndexOf('\n') + 1
  const column = Array.from(before.slice(start)).length
  const text = source.slice(start).split('\n', 1)[0] ?? ''
  return `ERROR: <input>:${line}:${column + 1}: ${message}\n | ${text}\n | ${'.'.repeat(column)}^`
}

/** Limits the output, because each issue quotes a line that may be the whole source. */
const issuesMax = 100

export function issuesText(source: string, issues: readonly Issue[]): string {
  const texts = issues.slice(0, issuesMax).map((issue) => issueText(source, issue))
  if (issues.length > issuesMax) texts.push(`${issues.length - issuesMax} more errors were truncated`)
  return texts.join('\n')
}
