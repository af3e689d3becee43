const lineMax = 300
/** The end of a wrapped error often has its root cause. */
const endKept = 100

/** Joins the text into one line, and shortens it for a terminal. */
export function clipped(text: string): string {
  const line = text.trim().replace(/\s*\n\s*/g, ' ')
  return line.length > lineMax ? `${line.slice(0, lineMax - endKept)} ... ${line.slice(-endKept)}` : line
}
