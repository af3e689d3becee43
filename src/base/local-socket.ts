/** Sockets within one machine: a file (`unix:///path`), or on Windows a named pipe (`pipe:NAME`). */
const unixScheme = 'unix://'
const pipeScheme = 'pipe:'
const pipes = '\\\\.\\pipe\\'

export const pipePath = (name: string): string => pipes + name

/** A pipe is no file: it has no directory or mode, and goes with its server. */
export const isPipe = (path: string): boolean => path.startsWith(pipes)

export function socketUrl(path: string): string {
  return isPipe(path) ? pipeScheme + path.slice(pipes.length) : unixScheme + path
}

/** What to listen on or connect to; undefined: the URL is of another kind. */
export function socketPath(url: string): string | undefined {
  if (url.startsWith(pipeScheme)) return pipePath(url.slice(pipeScheme.length))
  return url.startsWith(unixScheme) ? url.slice(unixScheme.length) : undefined
}
