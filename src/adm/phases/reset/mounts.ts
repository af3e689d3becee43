/** Returns the mount points under a directory, deepest first, from the contents of /proc/self/mountinfo. See proc(5). */
export function mountsUnder(mountinfo: string, directory: string): string[] {
  return mountinfo
    .split('\n')
    .map((line) => unescaped(line.split(' ')[4] ?? ''))
    .filter((path) => path.startsWith(`${directory}/`))
    .toSorted((a, b) => b.split('/').length - a.split('/').length)
}

/** mountinfo writes spaces and backslashes as octal escapes. */
function unescaped(path: string): string {
  return path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)))
}
