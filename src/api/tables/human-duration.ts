/** Formats an age in at most two units, as kubectl does, such as "45s", "2m30s" or "3d4h". */
export function humanDuration(ms: number): string {
  const seconds = Math.floor(ms / 1000)
  if (seconds < -1) return '<invalid>'
  if (seconds < 0) return '0s'
  if (seconds < 60 * 2) return `${seconds}s`
  const minutes = Math.floor(seconds / 60)
  if (minutes < 10) return pair(minutes, 'm', seconds % 60, 's')
  if (minutes < 60 * 3) return `${minutes}m`
  const hours = Math.floor(minutes / 60)
  if (hours < 8) return pair(hours, 'h', minutes % 60, 'm')
  if (hours < 48) return `${hours}h`
  const days = Math.floor(hours / 24)
  if (hours < 24 * 8) return pair(days, 'd', hours % 24, 'h')
  if (days < 365 * 2) return `${days}d`
  const years = Math.floor(days / 365)
  return years < 8 ? pair(years, 'y', days % 365, 'd') : `${years}y`
}

/** Formats a duration in one unit, as kubeadm does for a token's TTL, such as "45s", "23h" or "2y". */
export function shortDuration(ms: number): string {
  const seconds = Math.trunc(ms / 1000)
  if (seconds < -1) return '<invalid>'
  const [minutes, hours, days] = [60, 3600, 86_400].map((unit) => Math.floor(seconds / unit)) as [number, number, number]
  if (seconds < 60) return `${Math.max(0, seconds)}s`
  if (minutes < 60) return `${minutes}m`
  if (hours < 24) return `${hours}h`
  return days < 365 ? `${days}d` : `${Math.floor(days / 365)}y`
}

function pair(big: number, bigUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${big}${bigUnit}` : `${big}${bigUnit}${small}${smallUnit}`
}

/** A cell that depends on the current time, such as an age. The rest of a row is computed once for each object version. */
export type TimedCell = (nowMs: number) => string

/** The age of a timestamp; "<unknown>" when there is none. */
export function ageOf(timestamp: string | undefined): TimedCell | string {
  if (!timestamp) return '<unknown>'
  const atMs = Date.parse(timestamp)
  return (nowMs) => humanDuration(nowMs - atMs)
}
