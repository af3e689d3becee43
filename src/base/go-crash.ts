/** Finds the reason for the crash of a Go program such as etcd. The end of its output is usually only the end of a stack trace. */

const reasonMax = 500
/** The Go runtime's own first line, or a critical line of capnslog, which etcd 3.4 uses. */
const plainReason = /^(?:(?=panic: |fatal error: )|\S+ \S+ C \| )(.+)/

/** Returns the reason if this line of output states one. */
export function crashReason(line: string): string | undefined {
  return (/^\{"level":"(?:fatal|panic)"/.test(line) ? zapReason(line) : plainReason.exec(line)?.[1])?.slice(0, reasonMax)
}

/** Does not parse the line as JSON, because its stack trace can be cut off. */
function zapReason(line: string): string | undefined {
  return [...line.matchAll(/"(?:msg|error)":"((?:[^"\\]|\\.)*)"/g)].map(([, text]) => text).join(': ') || undefined
}
