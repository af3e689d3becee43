export const dayMs = 86_400_000

const units: Readonly<Record<string, number>> = { ns: 1e-6, us: 1e-3, µs: 1e-3, μs: 1e-3, ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }
// Each number must match in only one way. Otherwise, a mismatch backtracks exponentially in the number of parts.
const part = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h)/g
const pattern = new RegExp(`^[+-]?(?:0|(?:${part.source})+)$`)

/** Parses a Go duration such as "1h30m" into milliseconds. Returns undefined if it is invalid. */
export function parseDurationMs(text: string): number | undefined {
  if (!pattern.test(text)) return undefined
  let ms = 0
  for (const [, amount, unit] of text.matchAll(part)) ms += Number(amount) * (units[unit as string] ?? 0)
  return text.startsWith('-') ? -ms : ms
}

/** Formats a duration in Go's syntax, such as "0.25s", "5m0s" or "1h0m0.5s". */
export function goDuration(ms: number): string {
  const seconds = ms / 1000
  const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor((seconds % 3600) / 60)]
  const rest = `${Number((seconds % 60).toFixed(3))}s`
  return hours > 0 ? `${hours}h${minutes}m${rest}` : minutes > 0 ? `${minutes}m${rest}` : rest
}
