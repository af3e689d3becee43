/** Parses the ages and dates that kubectl prints. */

const unitMs: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, y: 365 * 86_400_000 }

/** The source of a pattern for an age, such as "45s", "2m30s" or "<unknown>". */
export const age: string = String.raw`(?:(?:\d{1,4}[smhdy]){1,2}|<unknown>|<invalid>)`
const wholeAge = new RegExp(`^${age}$`)

export const isAge = (word: string): boolean => wholeAge.test(word)

/** Returns the milliseconds of an age. kubectl rounds it down. */
export function ageMsOf(text = ''): number | undefined {
  const parts = isAge(text) ? [...text.matchAll(/(\d+)([smhdy])/g)] : []
  return parts.length > 0 ? parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (unitMs[unit] ?? 0), 0) : undefined
}

/** The source of a pattern for a date in a description, such as "Mon, 02 Jan 2006 15:04:05 -0700". */
export const date: string = String.raw`\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d [+-]\d{4}`
const wholeDate = new RegExp(`^${date}$`)

/** Returns the timestamp for a date. kubectl prints a missing time as the year 1, and some runtimes report it as 1970. */
export function timestampOf(text = ''): string | undefined {
  const isSet = wholeDate.test(text) && !/ (?:0001|1969|1970) /.test(text)
  const ms = isSet ? Date.parse(text) : Number.NaN
  return Number.isNaN(ms) ? undefined : new Date(ms).toISOString()
}
