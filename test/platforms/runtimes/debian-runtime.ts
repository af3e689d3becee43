/** Unpacks containerd and runc of a Debian suite, from the mirror that this machine's apt uses. It installs nothing on this machine. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** Where the programs must be mounted to run. The container host of a cluster sees /usr, but not a home or temporary directory. */
export const mountPoint = '/usr/local/sbin'

export const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg'
const programs = ['containerd', 'containerd-shim-runc-v2', 'ctr', 'runc']

/** Returns a directory in `cache` with the programs of a suite, and reuses the directory of an earlier run. */
export function debianRuntime(cache: string, suite: string): string {
  const result = join(cache, suite)
  if (existsSync(result)) return result
  console.log(`Downloading containerd and runc of ${suite}`)
  const work = join(cache, 'work')
  rmSync(work, { recursive: true, force: true })
  for (const directory of ['lists/partial', 'bin']) mkdirSync(join(work, directory), { recursive: true })
  const run = (program: string, ...args: string[]): string => execFileSync(program, args, { cwd: work, encoding: 'utf8' })

  run('apt-get', 'download', 'patchelf')
  writeFileSync(join(work, 'sources.list'), `deb [signed-by=${keyring}] ${debianMirror()} ${suite} main\n`)
  writeFileSync(join(work, 'apt.conf'), aptConfig(work))
  run('apt-get', '-c', 'apt.conf', 'update', '--error-on=any')
  run('apt-get', '-c', 'apt.conf', 'download', 'containerd', 'runc', 'libc6', 'libseccomp2')
  for (const file of readdirSync(work)) if (file.endsWith('.deb')) run('dpkg-deb', '-x', file, 'root')

  const files = readdirSync(join(work, 'root'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
  const find = (pattern: string): string => {
    const found = files.find((file) => new RegExp(`/${pattern}$`).test(file))
    if (!found) throw new Error(`the packages of ${suite} contain no file that matches ${pattern}`)
    return found
  }
  // The runc of a newer suite needs the libraries of that suite.
  const loader = find('ld-linux[^/]*')
  mkdirSync(join(work, 'bin/lib'))
  for (const directory of new Set([loader, find('libseccomp\\.so[^/]*')].map(dirname))) run('cp', '-a', `${directory}/.`, 'bin/lib')
  for (const program of programs) renameSync(find(`s?bin/${program}`), join(work, 'bin', program))
  const libraries = ['--set-interpreter', `${mountPoint}/lib/${basename(loader)}`, '--force-rpath', '--set-rpath', `${mountPoint}/lib`]
  run(find('bin/patchelf'), ...libraries, 'bin/runc')
  renameSync(join(work, 'bin'), result)
  rmSync(work, { recursive: true })
  return result
}

/** Returns the Debian mirror of this machine's apt, or Debian's default one on a machine that has none, such as Ubuntu. */
export function debianMirror(): string {
  const mirrors = execFileSync('apt-get', ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian'], { encoding: 'utf8' })
  return mirrors.split('\n')[0] || 'http://deb.debian.org/debian'
}

/** Keeps the machine's proxy settings, but not its sources, package lists or hooks. */
export function aptConfig(work: string): string {
  return `#clear APT::Update;
Dir::Etc::SourceList "${work}/sources.list";
Dir::Etc::SourceParts "-";
Dir::State::Lists "${work}/lists";
Dir::State::status "/dev/null";
Dir::Cache "${work}";
APT::Default-Release "";
Acquire::Languages "none";
`
}
