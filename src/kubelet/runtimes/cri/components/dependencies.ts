/** Finds the files that a program loads when it runs: shared libraries, modules that belong to Node.js, and npm packages. */
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join, normalize } from 'node:path'
import { isWithin } from '../../../../base/is-within.js'
import { librariesOf } from '../../../../base/node/shared-libraries.js'

/** The parts of glibc that its resolver or a native module loads later, so the loader does not list them. */
const loadedOnDemand = ['libnss_dns.so.2', 'libnss_files.so.2', 'libresolv.so.2', 'libpthread.so.0', 'librt.so.1', 'libdl.so.2']

/** Returns the paths at which the loader looks for the libraries of a program. Some may not exist. */
export function libraryFiles(program: string): string[] {
  return librariesOf(program)
    .map((path) => normalize(path))
    .flatMap((path) => (basename(path) === 'libc.so.6' ? [path, ...loadedOnDemand.map((name) => join(dirname(path), name))] : path))
}

/** Returns the directories of the built-in modules that a distribution's Node.js, such as Debian's, keeps outside its binary. */
export function builtinModuleDirectories(defines: readonly string[] = process.config.target_defaults.defines): string[] {
  return defines.flatMap((define) => /^NODE_SHARED_BUILTIN_[^=]+=(\/.*)\/[^/]+$/.exec(define)?.[1] ?? [])
}

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
}

/** Returns the directories of a package and its installed dependencies by name. A package inside another one is part of that one. */
export function installedPackages(name: string, from: string): Map<string, string> {
  const found = new Map<string, string>()
  const visited = new Set<string>()
  const visit = (each: string, dependent: string): void => {
    const directory = packageDirectory(each, dependent)
    if (directory === undefined || visited.has(directory)) return
    visited.add(directory)
    if (![...found.values()].some((outer) => isWithin(directory, outer))) found.set(each, directory)
    const { dependencies, optionalDependencies } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as Manifest
    for (const dependency of Object.keys({ ...dependencies, ...optionalDependencies })) visit(dependency, directory)
  }
  visit(name, from)
  return found
}

/** Searches as Node.js does. require.resolve cannot, because a package need not export its package.json. */
function packageDirectory(name: string, from: string): string | undefined {
  const directory = join(from, 'node_modules', name)
  if (existsSync(join(directory, 'package.json'))) return realpathSync(directory)
  return from === dirname(from) ? undefined : packageDirectory(name, dirname(from))
}
