/** Finds the shared libraries that must accompany Node.js into another root file system. Some builds, such as conda's, have their own. */
import { realpathSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { spawnSync } from './child-process.js'

export interface SharedLibrary {
  /** The real path of the file. */
  readonly source: string
  /** The path at which the dynamic loader looks for it. */
  readonly target: string
}

const systemDirectory = /^\/(usr|lib|lib64)\//

/** Returns the paths at which the dynamic loader finds itself and the libraries of a program. A static program has none. */
export function librariesOf(program: string): string[] {
  const pathsIn = (listing: string | null): string[] =>
    [...(listing ?? '').matchAll(/^\t(?:.* => )?(\/.*) \(0x[0-9a-f]+\)$/gm)].map(([, path = '']) => path)
  // With this variable, glibc's loader lists the libraries instead of running the program. musl's lists them only as ldd.
  const traced = pathsIn(spawnSync(program, ['--version'], { env: { LD_TRACE_LOADED_OBJECTS: '1' }, encoding: 'utf8' }).stdout)
  return traced.length > 0 ? traced : pathsIn(spawnSync('ldd', [program], { env: { PATH: process.env.PATH }, encoding: 'utf8' }).stdout)
}

/**
 * Returns the libraries that the binary with the real path `node` needs outside the system's directories when it runs as `mountedAt`.
 * They are single files, because their directory can hold a whole conda environment.
 */
export function ownLibraries(node: string, mountedAt: string = node): SharedLibrary[] {
  const origin = `${dirname(node)}/`
  return librariesOf(node).flatMap((path) => {
    // The loader does not normalize paths, so one that it found relative to the binary ($ORIGIN) starts with the binary's directory.
    const target = path.startsWith(origin) ? join(dirname(mountedAt), path.slice(origin.length)) : normalize(path)
    return systemDirectory.test(target) ? [] : [{ source: realpathSync.native(path), target }]
  })
}
