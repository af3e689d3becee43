/** Unpacks Debian's arm64 programs and an emulator for them, from the mirror that this machine's apt uses. It installs nothing. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { aptConfig, keyring } from '../runtimes/debian-runtime.js'

/** The path of the emulator in the root file system. It is linked statically, and is the only program there that is not for arm64. */
export const emulator = 'usr/bin/qemu-aarch64'

/** Returns a root file system in `cache` with Node.js and BusyBox of Debian 13 and etcd 3.4 of Debian 12. It reuses an earlier one. */
export function debianRoot(cache: string): string {
  const result = join(cache, 'root')
  if (existsSync(result)) return result
  const work = join(cache, 'work')
  rmSync(work, { recursive: true, force: true })
  for (const directory of ['lists/partial', 'archives/partial']) mkdirSync(join(work, directory), { recursive: true })
  const run = (program: string, ...args: string[]): string => execFileSync(program, args, { cwd: work, encoding: 'utf8' })

  const [mirror] = run('apt-get', 'indextargets', '--format', '$(REPO_URI)', 'Label: Debian').split('\n')
  if (!mirror) throw new Error('apt knows no Debian mirror. Run "apt-get update" on a Debian machine, then try again.')
  const unpack = (suite: string, architecture: string, target: string, ...command: string[]): void => {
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
  unpack('trixie', 'arm64', 'root', 'install', '--yes', '--download-only', '--no-install-recommends', 'nodejs', 'busybox-static')
  unpack('bookworm', 'arm64', 'other', 'download', 'etcd-server')
  unpack('trixie', run('dpkg', '--print-architecture').trim(), 'other', 'download', 'qemu-user')

  const root = join(work, 'root')
  for (const program of [emulator, 'usr/bin/etcd']) renameSync(join(work, 'other', program), join(root, program))
  for (const directory of ['bin', 'lib']) symlinkSync(`usr/${directory}`, join(root, directory))
  for (const directory of ['dev', 'proc', 'sys', 'tmp']) mkdirSync(join(root, directory))
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0:root:/tmp:/bin/sh\n')
  writeFileSync(join(root, 'etc/hosts'), '127.0.0.1 localhost\n')
  renameSync(root, result)
  rmSync(work, { recursive: true })
  return result
}
