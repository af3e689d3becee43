import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { bindFunction } from './boot-mounts.js'

const rootless = ['unshare', '--user', '--map-root-user', '--mount']
/** Adds a mount that cannot be remounted, because another one hides it. */
const hiddenMount = 'add source/other/hidden; add source/other'

it.skipIf(process.platform !== 'linux' || process.getuid?.() !== 0).each([
  { name: 'keeps a writable mount writable', mode: 'rw', output: 'visible\nwritable\nwritable\n' },
  { name: 'makes the file systems under a source read-only', output: 'visible\n' },
  { name: 'makes them read-only in a user namespace', prefix: rootless, output: 'visible\n' },
  { name: 'leaves them out if one cannot be remounted', before: hiddenMount, output: '' },
  { name: 'protects the others if a user namespace cannot leave them out', before: hiddenMount, prefix: rootless, output: 'visible\n' },
])('$name (needs Linux and root)', ({ mode = 'ro', before = ':', prefix = [], output }) => {
  const cwd = mkdtempSync(join(tmpdir(), 'quorate-binds-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const machine = `add() { mkdir -p "$1"; mount -t tmpfs -o nosuid,nodev tmpfs "$1"; }
${before}
add 'source/a disk'
echo visible > 'source/a disk/file'
exec "$@"`
  const host = `${bindFunction}
bind_path "$PWD/source" "$PWD/target" ${mode}
cat 'target/a disk/file' || :
for dir in target 'target/a disk'; do if touch "$dir/new"; then echo writable; fi; done`

  const args = ['--mount', 'sh', '-euc', machine, 'sh', ...prefix, 'sh', '-euc', host]

  expect(execFileSync('unshare', args, { cwd, encoding: 'utf8', stdio: 'pipe' })).toBe(output)
})

it.skipIf(process.platform !== 'linux')('ends the boot if a visible file system stays writable', () => {
  const commands = 'mkdir() { :; }; umount() { :; }; findmnt() { echo /; }; mount() { [ "$2" = --rbind ]; }'
  const script = `${commands}\n${bindFunction}\nbind_path / /target ro`
  expect(() => execFileSync('sh', ['-euc', script], { stdio: 'pipe' })).toThrow(/^cannot make every file system under \/target read-only/m)
})
