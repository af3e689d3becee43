/** Returns the lines of a paragraph, each with `prefix` and at most `width` columns. A word that does not fit gets a line of its own. */
export function wrapText(text: string, width: number, prefix = ''): string[] {
  const lines = text.match(new RegExp(`\\S.{0,${width - prefix.length - 1}}(?= |$)|\\S+`, 'gm')) ?? []
  return lines.map((line) => prefix + line)
}
