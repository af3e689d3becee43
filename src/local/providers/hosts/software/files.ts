/** Files reach a host as a tar archive, with paths that are relative to the host's root. They never replace the user's mounted files. */
import { hostTarget } from '../../../config/layout/mount-paths.js'
import type { Mount } from '../../../config/layout/settings.js'
import type { ImageFile } from '../../../images/tar.js'
import type { Target } from './target.js'

/** The directory of a host that holds the records of its setup and the archives of the built-in images. */
export const stateDirectory = '/var/lib/quorate-lab'
/** These files list the targets of the user's mounts, relative to the root. A host without mounts has neither. */
const allMounts = `${stateDirectory}/mounts`
const readOnlyMounts = `${stateDirectory}/read-only-mounts`

/**
 * The start of a script that gets such an archive on its standard input. In a writable mount, it only adds the missing files. Without -P,
 * GNU tar puts an empty file in the place of each absolute link until the archive ends, which a starting service would take for its program.
 */
export const unpackFiles = `umask 022
if [ -e ${allMounts} ]; then
  archive=$(mktemp ${stateDirectory}/files-XXXXXX)
  cat > "$archive"
  tar -x -m -P -f "$archive" -C / --anchored --no-wildcards --exclude-from=${allMounts}
  tar -x -m -P -f "$archive" -C / --anchored --no-wildcards --exclude-from=${readOnlyMounts} --skip-old-files
  rm "$archive"
else
  tar -x -m -P -f - -C /
fi`

/** A shell function that succeeds if a path leads into one of the user's mounts. */
export const isMountedFunction = `is_mounted() {
  [ -e ${allMounts} ] && grep -qxF -- "$(findmnt --noheadings --first-only --output TARGET --target "$1" | cut -c 2-)" ${allMounts}
}`

/** Call it before the first script that uses `unpackFiles` or `is_mounted`. */
export async function recordMounts(host: Target, mounts: readonly Mount[]): Promise<void> {
  if (mounts.length === 0) return
  const lines = (listed: readonly Mount[]): string => listed.map((mount) => `${hostTarget(mount).slice(1)}\n`).join('')
  const script = `mkdir -p ${stateDirectory}; printf %s "$1" > ${readOnlyMounts}; printf %s "$2" > ${allMounts}`
  await host.must(['sh', '-ec', script, 'sh', lines(mounts.filter(({ readOnly }) => readOnly)), lines(mounts)])
}

/** Returns an executable shell script. */
export function scriptFile(path: string, body: string): ImageFile {
  return { path, content: `#!/bin/sh\n${body}\n`, mode: 0o755 }
}
