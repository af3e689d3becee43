/**
 * An unprivileged user that exists only for its own processes. Their mount namespace has bind mounts over /etc/passwd, /etc/subuid and
 * /etc/subgid.
 */
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestUser } from '../cluster.js'

const id = 61_234
const script = `for each in passwd subuid subgid; do mount --bind "$1/$each" "/etc/$each"; done; shift
exec setpriv --reuid ${id} --regid ${id} --clear-groups "$@"`

export interface PlainUser extends TestUser {
  close(): void
}

export function plainUser({ ids = true } = {}): PlainUser {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-user-'))
  chmodSync(dir, 0o755)
  const range = ids ? `plain:600100000:65536\n` : ''
  writeFileSync(join(dir, 'passwd'), `${readFileSync('/etc/passwd', 'utf8')}plain:x:${id}:${id}::/nonexistent:/bin/sh\n`)
  for (const each of ['subuid', 'subgid']) writeFileSync(join(dir, each), range)
  return { prefix: ['unshare', '--mount', 'sh', '-ec', script, 'sh', dir], owner: id, close: () => rmSync(dir, { recursive: true }) }
}
