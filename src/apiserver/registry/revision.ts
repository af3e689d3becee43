/** Parses a resourceVersion. Returns the revision, or Go's error message for an invalid value. */
export function parseResourceVersion(text: string): number | string {
  const isNumber = /^\d+$/.test(text)
  if (isNumber && Number(text) < 2 ** 53) return Number(text)
  return `strconv.ParseUint: parsing ${JSON.stringify(text)}: ${isNumber ? 'value out of range' : 'invalid syntax'}`
}
