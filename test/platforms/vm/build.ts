/** Installs the tarball of `make package` in guests. npm runs on this machine, because guests cannot reach its registry. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { tarballDigest } from '../../../src/adm/provider/build-digest.js'
import { root } from '../../docs/pages.js'
import type { Guest } from './guest.js'

export interface Build {
  readonly digest: string
  /** Replaces the build of an older snapshot. Processes that are already running keep the old code. */
  install(guest: Guest): Promise<void>
}

export function packedBuild(): Build {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }
  const tarball = join(root, `quorate-${version}.tgz`)
  const digest = tarballDigest(readFileSync(tarball))
  const input = installedFiles(tarball)
  return {
    digest,
    async install(guest) {
      if ((await guest.attempt('cat /root/build')).stdout.trim() === digest) return
      await guest.shell(
        `rm -f /usr/local/lib/node_modules/quorate/dist/*.cache; tar -x -C /usr/local; echo ${digest} > /root/build; sync`,
        { input },
      )
    },
  }
}

function installedFiles(tarball: string): Buffer {
  const prefix = mkdtempSync(join(tmpdir(), 'quorate-vm-'))
  try {
    execFileSync('npm', ['install', '--global', '--prefix', prefix, '--loglevel=error', tarball], { cwd: prefix })
    return execFileSync('tar', ['-c', '-C', prefix, 'bin', 'lib'], { maxBuffer: 2 ** 30 })
  } finally {
    rmSync(prefix, { recursive: true })
  }
}
