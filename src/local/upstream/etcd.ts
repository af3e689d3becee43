/** Downloads a release of etcd for this machine, with etcdctl and etcdutl. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import type { LocalContext } from '../context.js'
import { etcdBinaries } from './binaries.js'
import { downloadInto, etcdDownload, withDownloadLock } from './cache.js'
import { type ObtainOptions, online } from './obtain.js'
import { sourcesOf } from './sources.js'
import { executableName, thisTarget } from './target.js'

/** Returns the directory for the binaries of a release such as v3.7.0. */
export function etcdCacheDirectory(home: string, release: string): string {
  return join(home, 'cache', 'etcd', release)
}

/** Uses the network only if the cache lacks a binary. Throws QuorateError EtcdMissing if the download fails. */
export async function obtainEtcd(context: LocalContext, release: string, options: ObtainOptions): Promise<void> {
  const { home, platform } = context
  const { progress } = options
  const directory = etcdCacheDirectory(home, release)
  const isCached = (): boolean => etcdBinaries.every((binary) => existsSync(join(directory, executableName(binary, platform.os))))
  if (isCached()) return
  try {
    await online(context, options, (network) =>
      withDownloadLock(context, { directory, title: `etcd ${release}` }, network, progress, async () => {
        if (isCached()) return
        const download = etcdDownload(sourcesOf(network.env), release, thisTarget(platform))
        progress.done(`Downloading etcd ${release} to ${directory}`)
        await downloadInto(directory, download, network, progress)
      }),
    )
  } catch (error) {
    // The advice of these errors is about the binaries of Kubernetes.
    if (!(error instanceof QuorateError && ['DownloadFailed', 'NotSupported'].includes(error.code))) throw error
    throw new QuorateError('EtcdMissing', `etcd ${release} is not on this machine: ${error.message}`, {
      remedy:
        'Check your network, HTTPS_PROXY and free disk space, and try again. ' +
        `Without access to GitHub, set QUORATE_ETCD_MIRROR, or copy etcd, etcdctl and etcdutl of that release to ${directory}.`,
      cause: error,
    })
  }
}
