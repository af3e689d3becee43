/** Packs Quorate as `make package` does and unpacks the tarball, without changing the dist/ that other tests are using. */
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { packInstallation } from '../../src/adm/provider/tarball.js'
import { hasDeclarations } from './declarations.js'
import { must } from './programs.js'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Puts the package into `directory`/node_modules, and returns its path. Its dependencies are not installed. */
export async function installPacked(directory: string): Promise<string> {
  const staging = mkdtempSync(join(tmpdir(), 'quorate-pack-'))
  const installed = join(directory, 'node_modules/quorate')
  try {
    const filter = (path: string) => !/\.cache(\.\d+)?$|\.map$|dist\/bench/.test(path)
    for (const name of ['bin', 'dist', 'package.json']) cpSync(join(root, name), join(staging, name), { recursive: true, filter })
    if (!hasDeclarations())
      await must(process.execPath, [join(root, 'scripts/declarations.mjs'), join(staging, 'dist/types')], { timeoutMs: 180_000 })
    mkdirSync(installed, { recursive: true })
    await must('tar', ['xzf', '-', '--strip-components=1'], { cwd: installed, input: packInstallation(staging) })
    return installed
  } finally {
    rmSync(staging, { recursive: true })
  }
}
