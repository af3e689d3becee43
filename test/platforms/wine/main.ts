/**
 * Runs `npm start`, `npm stop` and `npm test` in a copy of this project, with the Windows build of Node.js under Wine. Wine imitates
 * Windows' paths, file locks, named pipes and batch files, but not its access control or symbolic links.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { windowsNode, wineUsr } from './downloads.js'
import { useFixedSizeFiles } from './fixed-size-lmdb.js'
import { runUnderWine } from './wine.js'

const repository = join(import.meta.dirname, '../../..')
const cache = join(repository, 'node_modules/.cache/quorate/wine')
const prefix = join(cache, 'prefix')
/** Like many Windows home directories, it has a space and a letter outside ASCII. */
const project = join(prefix, 'drive_c/José Doe')

/** Copies the files that git does not ignore, and installs the packages for Windows. Wine has no network to do that. */
async function copyProject(): Promise<void> {
  const listing = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: repository,
    encoding: 'utf8',
  })
  for (const file of listing.split('\0'))
    if (file && existsSync(join(repository, file))) cpSync(join(repository, file), join(project, file))
  // The install scripts and the build would run on Linux, with binaries for Windows.
  const flags = ['--ignore-scripts', '--os=win32', '--cpu=x64', '--no-update-notifier', '--loglevel=error']
  execFileSync('npm', ['ci', ...flags], { cwd: project, stdio: 'inherit' })
  writeFileSync(join(project, 'node_modules/.installed'), '')
  // npm on Linux writes no batch files into .bin, where oxlint searches for its type checker.
  cpSync(join(project, 'node_modules/@oxlint-tsgolint/win32-x64/tsgolint.exe'), join(project, 'node_modules/.bin/tsgolint.exe'))
  await useFixedSizeFiles(join(project, 'node_modules/lmdb'))
}

async function main(): Promise<number> {
  const wine = { usr: wineUsr(cache), prefix }
  const node = windowsNode(cache, process.env['WINDOWS_NODE'] || '22')
  rmSync(prefix, { recursive: true, force: true })
  cpSync(node, join(prefix, 'drive_c/node'), { recursive: true })
  await copyProject()
  const only = (process.env['ONLY'] ?? '').replaceAll(',', ' ')
  for (const line of ['call npm start && call npm stop', `npm test -- ${only}`]) {
    const code = await runUnderWine(wine, project, ['cmd', '/c', line])
    if (code === 0) continue
    console.error(`"${line}" failed under Wine. The files of drive C: are in ${prefix}/drive_c.`)
    return code
  }
  rmSync(prefix, { recursive: true })
  return 0
}

void main().then((code) => (process.exitCode = code))
