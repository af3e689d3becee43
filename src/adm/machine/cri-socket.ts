/** Returns the path of a socket that is specified as a unix:// URL or as a path. */
export function socketPath(criSocket: string): string {
  return criSocket.replace(/^unix:\/\//, '')
}
