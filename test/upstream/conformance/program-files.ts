/** Returns the image files for a binary of this machine, including its shared libraries at their original paths. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import type { ImageFile } from '../../../src/local/images/tar.js'

export function programFiles(program: string, path: string): ImageFile[] {
  const found = program.includes('/')
    ? program
    : spawnSync('sh', ['-c', 'command -v "$1"', 'sh', program], { encoding: 'utf8' }).stdout.trim()
  // For a static binary, ldd fails and lists no libraries.
  const libraries = spawnSync('ldd', [found], { encoding: 'utf8' }).stdout.matchAll(/(\/\S+) \(0x/g)
  return [
    { path, content: readFileSync(found), mode: 0o755 },
    ...[...libraries].map(([, library = '']) => ({ path: library.slice(1), content: readFileSync(library), mode: 0o755 })),
  ]
}
