// Installs the npm packages if they are missing or outdated. It is `make setup` for the scripts of package.json, and shares its stamp file.
import './check-node.mjs'
import { spawnSync } from 'node:child_process'
import { mkdirSync, statSync, writeFileSync } from 'node:fs'

const stamp = 'node_modules/.installed'
const changedAt = (/** @type {string} */ file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? -1

if (['package.json', 'package-lock.json', '.npmrc'].some((file) => changedAt(file) > changedAt(stamp))) {
  // On Windows, npm is a batch file, which needs a shell.
  const { status } = spawnSync('npm ci --ignore-scripts --no-update-notifier --loglevel=error', { shell: true, stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
  mkdirSync('node_modules', { recursive: true })
  writeFileSync(stamp, '')
}
