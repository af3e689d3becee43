/** Computes the SHA-256 digest of a package's bundle. Unlike the build ID, it can be read from any release's tarball without running it. */
import { createHash } from 'node:crypto'
import { readFileSync, realpathSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { spawnSync } from '../../base/node/child-process.js'

const bundle = 'dist/quorate.cjs'
const bundleBytesMax = 64 * 2 ** 20

/** Returns the directory of the package that this process runs. */
export function runningPackage(): string {
  // The command is a link to bin/quorate.js in the package.
  return resolve(realpathSync(process.argv[1] as string), '..', '..')
}

export function packageDigest(root: string): string {
  return digestOf(readFileSync(join(root, bundle)))
}

export function tarballDigest(tarball: Uint8Array): string {
  const { error, status, stdout, stderr } = spawnSync('tar', ['-xzOf', '-', `package/${bundle}`], {
    input: tarball,
    maxBuffer: bundleBytesMax,
  })
  if (status === 0) return digestOf(stdout)
  throw new QuorateError('FileUnreadable', `cannot read ${bundle} from the tarball: ${stderr?.toString().trim() || error?.message}`, {
    remedy: 'Check that tar is on your PATH, and that the tarball comes from "make package".',
  })
}

function digestOf(content: Uint8Array): string {
  return createHash('sha256').update(content).digest('hex')
}
