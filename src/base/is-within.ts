/** Returns whether a normalized path with forward slashes is a directory or is under it. */
export function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(`${directory}/`)
}
