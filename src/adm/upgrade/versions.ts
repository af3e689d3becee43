/**
 * Versions of a cluster's parts, and which may stand beside which (Kubernetes version skew policy): a control plane goes up by one minor
 * release at a time, and a kubelet is at most three behind the API server and never ahead of it. Within one release the version of this
 * package counts: "v1.36.0+quorate.0.2.0".
 */

export interface Version {
  readonly text: string
  readonly minor: number
  /** Major, minor, patch, then those of the package. */
  readonly numbers: readonly number[]
}

export interface Skew {
  /** Of this package. */
  readonly target: Version
  /** The newest of the control planes. */
  readonly cluster: Version
  readonly kubelets: readonly { readonly node: string; readonly version: Version }[]
}

const kubeletSkewMax = 3
const firstMinor = 36

/** undefined for what is no version of Kubernetes. */
export function parseVersion(text: string): Version | undefined {
  const [, release = '', own = '0.0.0'] = /^v?(1\.\d+\.\d+)(?:[+_]quorate\.(\d+\.\d+\.\d+).*)?/.exec(text) ?? []
  if (release === '') return undefined
  const numbers = [...release.split('.'), ...own.split('.')].map(Number)
  return { text, minor: numbers[1] ?? 0, numbers }
}

/** Below 0: a is older. */
export function compareVersions(a: Version, b: Version): number {
  const at = a.numbers.findIndex((number, index) => number !== b.numbers[index])
  return at < 0 ? 0 : (a.numbers[at] ?? 0) - (b.numbers[at] ?? 0)
}

/** Returns whether an earlier release of Quorate can have provided this version. The first release served v1.36.0. */
export function isEarlierRelease(version: Version, installed: Version): boolean {
  return version.minor >= firstMinor && version.minor < installed.minor
}

/** Everything that speaks against the upgrade. */
export function skewFaults({ target, cluster, kubelets }: Skew): string[] {
  const faults: string[] = []
  if (compareVersions(target, cluster) < 0)
    faults.push(`${target.text} is older than the cluster version ${cluster.text}. Downgrades are not supported.`)
  if (target.minor - cluster.minor > 1)
    faults.push(`${target.text} is more than one minor version newer than ${cluster.text}. Upgrade one minor version at a time.`)
  for (const { node, version } of kubelets)
    if (target.minor - version.minor > kubeletSkewMax)
      faults.push(
        `the kubelet on ${node} (${version.text}) would be more than ${kubeletSkewMax} minor versions behind the control plane. Upgrade that node first.`,
      )
  return faults
}
