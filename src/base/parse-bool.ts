const texts = new Map([
  ...['1', 't', 'T', 'TRUE', 'true', 'True'].map((text) => [text, true] as const),
  ...['0', 'f', 'F', 'FALSE', 'false', 'False'].map((text) => [text, false] as const),
])

/** Parses like Go's strconv.ParseBool. Returns undefined for invalid input. */
export function parseBool(text: string): boolean | undefined {
  return texts.get(text)
}
