/** Returns the non-empty entries of a variable such as PATH or KUBECONFIG. On Windows, quotes protect a semicolon and are removed. */
export function splitPathList(list: string, separator: string): string[] {
  if (separator !== ';') return list.split(separator).filter(Boolean)
  const entries = list.match(/(?:"[^"]*"|[^;])+/g) ?? []
  return entries.map((entry) => entry.replaceAll('"', '')).filter(Boolean)
}
