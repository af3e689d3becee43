/** Unpacks Debian packages from the mirror that this machine's apt uses. It installs nothing. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { aptConfig, debianMirror, keyring } from './runtimes/debian-runtime.js'

/** Downloads packages with an apt-get command, and unpacks them into the subdirectory `target`. */
type Unpack = (suite: string, architecture: string, target: string, ...command: string[]) => void

/** The apt-get command that downloads packages with their dependencies. */
export const withDependencies = ['install', '--yes', '--download-only', '--no-install-recommends']

/** Returns a function that unpacks packages in the directory `work`, which is emptied first. */
export function packageUnpacker(work: string): Unpack {
  rmSync(work, { recursive: true, force: true })
  for (const directory of ['lists/partial', 'archives/partial']) mkdirSync(join(work, directory), { recursive: true })
  const run = (program: string, ...args: string[]): string => execFileSync(program, args, { cwd: work, encoding: 'utf8' })

  const mirror = debianMirror()
  return (suite, architecture, target, ...command) => {
    writeFileSync(join(work, 'sources.list'), `deb [arch=${architecture} signed-by=${keyring}] ${mirror} ${suite} main\n`)
    writeFileSync(join(work, 'apt.conf'), `${aptConfig(work)}APT::Architecture "${architecture}";\n`)
    run('apt-get', '-c', 'apt.conf', 'update', '--error-on=any')
    run('apt-get', '-c', 'apt.conf', ...command)
    for (const directory of [work, join(work, 'archives')])
      for (const file of readdirSync(directory).filter((name) => name.endsWith('.deb'))) {
        run('dpkg-deb', '-x', join(directory, file), target)
        rmSync(join(directory, file))
      }
  }
}
