/** Formats seconds since 1970 as "2026-12-23T21:38:16", several times faster than `toISOString`. The year must be between 0 and 9999. */
export function utcText(seconds: number): string {
  const date = new Date(seconds * 1000)
  const year = String(date.getUTCFullYear()).padStart(4, '0')
  const day = `${year}-${twoDigits(date.getUTCMonth() + 1)}-${twoDigits(date.getUTCDate())}`
  return `${day}T${twoDigits(date.getUTCHours())}:${twoDigits(date.getUTCMinutes())}:${twoDigits(date.getUTCSeconds())}`
}

function twoDigits(value: number): string {
  return value < 10 ? `0${value}` : `${value}`
}
