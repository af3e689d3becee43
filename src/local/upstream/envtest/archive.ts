/** Finds the archives in which controller-tools publishes an API server for macOS. It builds only some patch releases. */
import { parseYamlFile } from '../../../api/codec/yaml/yaml-file.js'
import { downloadFailed, downloadText } from '../download.js'
import type { Network } from '../http-get.js'
import type { UpstreamBinary } from '../release.js'
import { type ReleaseFile, sourcesOf } from '../sources.js'
import { type BinaryTarget, targetName } from '../target.js'
import { minorOf, oldestMinorWithoutKubeadm, satisfies, stableVersions } from '../version.js'

export const envtestArchiveBinaries: readonly UpstreamBinary[] = ['kube-apiserver', 'etcd', 'kubectl']
export const envtestArchiveDirectory = 'controller-tools/envtest'

/** The format of envtest-releases.yaml: the archives by version and file name. */
interface Index {
  readonly releases?: Record<string, Record<string, { readonly hash?: unknown } | null> | null>
}

const indexBytesMax = 2 ** 20

/** Returns the archive of a full version, or the newest one of a minor version. Throws QuorateError if there is none. */
export async function findEnvtestArchive(
  requested: string,
  target: BinaryTarget,
  network: Network,
): Promise<ReleaseFile & { version: string }> {
  const { envtest, envtestIndex } = sourcesOf(network.env)
  const index = parseYamlFile(await downloadText(envtestIndex, network, indexBytesMax), envtestIndex) as Index | null
  const releases = index?.releases ?? {}
  const nameOf = (version: string): string => `envtest-${version}-${targetName(target)}.tar.gz`
  const hashOf = (version: string): unknown => releases[version]?.[nameOf(version)]?.hash
  const available = stableVersions(Object.keys(releases)).filter((each) => minorOf(each) >= oldestMinorWithoutKubeadm && hashOf(each))
  const version = available.find((each) => satisfies(each, requested)) ?? requested
  const [name, sha512] = [nameOf(version), hashOf(version)]
  // The index also has a link, but that would bypass a mirror.
  if (typeof sha512 === 'string') return { version, name, sha512, url: `${envtest}/envtest-${version}/${name}` }
  throw downloadFailed(
    `Kubernetes ${requested} for ${targetName(target)}`,
    `${envtestIndex} does not list it`,
    available.length > 0
      ? `Pass one of these to --kubernetes-version: ${available.join(', ')}.`
      : 'Check that your mirror or proxy serves that file unchanged.',
  )
}
