/** Decides which etcd a cluster runs: that of its upstream release, a downloaded one, or the one that the user has installed. */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { kubernetesMinor } from '../../../../api/version.js'
import { messageOf, QuorateError } from '../../../../base/errors.js'
import { etcdEnvironment } from '../../../../base/etcd-environment.js'
import { execFileSync } from '../../../../base/node/child-process.js'
import { warning, warningLine } from '../../../../base/warning.js'
import type { EtcdVersion } from '../../../../manifests/etcd.js'
import type { ClusterSettings } from '../../../config/layout/settings.js'
import type { LocalContext } from '../../../context.js'
import { binaryPath } from '../../../upstream/binaries.js'
import { etcdCacheDirectory, obtainEtcd } from '../../../upstream/etcd.js'
import type { ObtainOptions } from '../../../upstream/obtain.js'
import { etcdVersionFor } from '../../../upstream/sources.js'
import { executableName } from '../../../upstream/target.js'
import { installedEtcd } from './installed-etcd.js'

/** The parts of a cluster's state that select its etcd. */
export interface EtcdChoice {
  readonly etcdRelease?: string | undefined
  readonly settings?: ClusterSettings | undefined
}

/** Downloads etcd for a new cluster and returns its release. Returns undefined if the user has selected or installed a usable etcd. */
export async function provideEtcd(context: LocalContext, options: ObtainOptions): Promise<string | undefined> {
  const { platform } = context
  if (process.env.QUORATE_ETCD) return undefined
  if (platform.findProgram('etcd') !== undefined) {
    try {
      etcdToRun(context, {})
      return undefined
    } catch (error) {
      options.progress.done(
        warningLine(
          warning(`not using the installed etcd: ${messageOf(error)}`, {
            changesNoResult: 'the user did not select that etcd, and gets a working one',
          }),
        ),
      )
    }
  }
  const release = etcdVersionFor(`v1.${kubernetesMinor}`)
  try {
    await obtainEtcd(context, release, options)
  } catch (error) {
    if (!(error instanceof QuorateError && error.code === 'EtcdMissing')) throw error
    throw new QuorateError('EtcdMissing', error.message, {
      remedy: `${error.remedy} An etcd on your PATH also works. ${platform.etcdAdvice} To use the embedded store instead, omit --etcd.`,
      cause: error,
    })
  }
  return release
}

/** Returns the path of a cluster's etcd, or undefined if it uses the installed one. */
export function ownEtcd(context: LocalContext, { etcdRelease, settings }: EtcdChoice): string | undefined {
  if (etcdRelease) return join(etcdCacheDirectory(context.home, etcdRelease), executableName('etcd', context.platform.os))
  return settings?.upstream && binaryPath(context, settings.upstream, 'etcd')
}

/** Returns the version of the etcd that a member would run now. Throws QuorateError EtcdMissing or EtcdUnusable. */
export function etcdToRun(context: LocalContext, choice: EtcdChoice): EtcdVersion {
  const selected = process.env.QUORATE_ETCD || undefined
  return installedEtcd(context.platform, versionText, ownEtcd(context, choice) ?? selected)
}

let lastVersion: { readonly file: string; readonly text: string } | undefined

/** One command needs the version several times, so etcd runs again only if its file has changed. */
function versionText(program: string): string {
  const stats = statSync(program, { throwIfNoEntry: false })
  const file = stats && `${program} ${stats.ino} ${stats.size} ${stats.ctimeMs}`
  if (lastVersion && lastVersion.file === file) return lastVersion.text
  const text = execFileSync(program, ['--version'], { encoding: 'utf8', env: { ...process.env, ...etcdEnvironment() }, windowsHide: true })
  lastVersion = file === undefined ? undefined : { file, text }
  return text
}
