/** Returns upstream's name for a version directory, such as "..2026_11_25_06_56_40". */
export function timestampName(nowMs: number): string {
  return `..${new Date(nowMs).toISOString().slice(0, 19).replace(/[-T:]/g, '_')}`
}
