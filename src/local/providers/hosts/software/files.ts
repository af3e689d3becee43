/** Files reach a host as a tar archive, with paths that are relative to the host's root. */
import type { ImageFile } from '../../../images/tar.js'

/** The start of a script that gets such an archive on its standard input. */
export const unpackFiles = 'umask 022; tar -x -m -f - -C /'

/** Returns an executable shell script. */
export function scriptFile(path: string, body: string): ImageFile {
  return { path, content: `#!/bin/sh\n${body}\n`, mode: 0o755 }
}
