/**
 * Finds executables by the rules of Go's os/exec, which kubectl follows. A bare name never resolves to the current directory, which may
 * be an untrusted checkout. Go reports an error for such a match, whereas this search skips it.
 */
import { accessSync, constants, statSync } from 'node:fs'
import { posix, win32 } from 'node:path'
import { splitPathList } from '../path-list.js'

/** The parts of a host that decide where a program is. Tests replace them with fakes. */
export interface ProgramHost {
  readonly os: NodeJS.Platform
  readonly env: Readonly<Record<string, string | undefined>>
  isExecutable(path: string): boolean
}

const defaultExtensions = '.com;.exe;.bat;.cmd'
/** Unlike `win32.isAbsolute`, this excludes "\tools", which depends on the current drive. */
const fullWindowsPath = /^([a-z]:|[\\/])[\\/]/i

export const thisProgramHost: ProgramHost = { os: process.platform, env: process.env, isExecutable }

/** Returns the absolute path of a program, or undefined if there is none. A name with a directory is relative to `cwd`. */
export function findProgram(name: string, host: ProgramHost = thisProgramHost, cwd = '.'): string | undefined {
  const candidates = host.os === 'win32' ? windowsCandidates(name, host, cwd) : posixCandidates(name, host, cwd)
  return candidates.find((path) => host.isExecutable(path))
}

/** Returns a variable whose name has any letter case. Of several spellings, it takes the one that Node.js passes to a child process. */
export function windowsVariable(env: ProgramHost['env'], name: string): string | undefined {
  const spellings = Object.keys(env).filter((key) => key.toUpperCase() === name.toUpperCase())
  return env[spellings.sort()[0] ?? name]
}

function posixCandidates(name: string, { env }: ProgramHost, cwd: string): string[] {
  if (name.includes('/')) return [posix.resolve(cwd, name)]
  const directories = (env.PATH ?? '').split(':').filter(posix.isAbsolute)
  return directories.map((directory) => posix.join(directory, name))
}

function windowsCandidates(name: string, { env }: ProgramHost, cwd: string): string[] {
  const listed = (windowsVariable(env, 'PATHEXT') || defaultExtensions).toLowerCase().split(';').filter(Boolean)
  const extensions = listed.map((extension) => (extension.startsWith('.') ? extension : `.${extension}`))
  // A file without an extension is not a program. npm and gcloud install such a shell script next to each batch file.
  const suffixes = win32.extname(name) === '' ? extensions : ['', ...extensions]
  const directories = splitPathList(windowsVariable(env, 'PATH') ?? '', ';').filter((directory) => fullWindowsPath.test(directory))
  const paths = /[:\\/]/.test(name) ? [win32.resolve(cwd, name)] : directories.map((directory) => win32.join(directory, name))
  return paths.flatMap((path) => suffixes.map((suffix) => path + suffix))
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return !statSync(path).isDirectory()
  } catch (error) {
    // The alias of a Microsoft Store app can be started, but not inspected.
    const { syscall, code } = error as NodeJS.ErrnoException
    return syscall === 'stat' && code !== 'ENOENT'
  }
}
