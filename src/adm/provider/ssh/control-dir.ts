/** The directory for the sockets through which ssh shares one connection per host. Sharing only saves time, so it is optional. */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'

export interface Workstation {
  readonly platform: NodeJS.Platform
  readonly tempDir: string
  /** Creates a private directory whose path is `prefix` and six random characters, and returns that path. */
  makeTempDir(prefix: string): string
}

/** The size of sun_path on macOS and the BSDs, including the final NUL. Linux allows 108 bytes. */
const socketPathBytes = 104
/** ssh expands %C to 40 hex digits, and first listens on that name with a dot and 16 random characters appended. */
const socketNameBytes = 40 + 17
/** ssh splits the value of ControlPath at spaces, and interprets quotes, "%", "~" and "$" in it. */
const literalPath = /^\/[\w/.+-]*$/

/** Creates the directory and returns its path. Returns undefined if connections cannot be shared. */
export function makeControlDir(
  { platform, tempDir, makeTempDir }: Workstation = { platform: process.platform, tempDir: tmpdir(), makeTempDir: mkdtempSync },
): string | undefined {
  // OpenSSH for Windows does not implement ControlMaster.
  if (platform === 'win32') return undefined
  // The per-user temporary directory of macOS is too long.
  for (const prefix of [`${tempDir}/qssh-`, '/tmp/qssh-']) {
    if (!literalPath.test(prefix) || `${prefix}XXXXXX/`.length + socketNameBytes >= socketPathBytes) continue
    try {
      return makeTempDir(prefix)
    } catch {
      // The directory is missing or read-only. Try the next one.
    }
  }
  return undefined
}
