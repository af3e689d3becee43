/** Chooses where the tests of the upstream distribution get their binaries. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { kubernetesMinor } from '../../../src/api/version.js'

/** The minor version that Quorate serves, such as 1.38. */
export const servedMinor = `1.${kubernetesMinor}`

/**
 * Returns the environment that selects a minor version, such as 1.34. If $KUBERNETES_DIRS has a directory such as v1.34, its binaries are
 * used. Otherwise Quorate downloads the release.
 */
export function upstreamEnvironment(minor: string): Record<string, string> {
  const directory = process.env.KUBERNETES_DIRS && join(process.env.KUBERNETES_DIRS, `v${minor}`)
  const source = directory && existsSync(directory) ? { QUORATE_KUBERNETES_DIR: directory } : { QUORATE_KUBERNETES_VERSION: minor }
  return { QUORATE_DISTRIBUTION: 'upstream', ...source }
}
