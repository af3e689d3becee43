/** Sockets within one machine: a file (`unix:///path`), or on Windows a named pipe (`pipe:NAME`). */
const unixScheme = 'unix://'
const pipeScheme = 'pipe:'
const pipes = '\\\\.\\pipe\\'

export const pipePath = (name: string): string => pipes + name

/** Unlike a socket file, a named pipe has no directory or mode, and disappears with its server. */
export const isPipe = (path: string): boolean => path.startsWith(pipes)

export function socketUrl(path: string): string {
  return isPipe(path) ? pipeScheme + path.slice(pipes.length) : unixScheme + path
}

/** Returns the path to listen on or connect to, or undefined if the URL is not a local socket. */
export function socketPath(url: string): string | undefined {
  if (url.startsWith(pipeScheme)) return pipePath(url.slice(pipeScheme.length))
  return url.startsWith(unixScheme) ? url.slice(unixScheme.length) : undefined
}
