/**
 * Compares versions and enforces the Kubernetes version skew policy. A control plane is upgraded one minor version at a time. A kubelet is
 * at most three minor versions older than the API server, and never newer. Within one Kubernetes version, Quorate's version decides the
 * order, as in "v1.36.0+quorate.0.2.0". A build ID may follow. Two IDs show that builds differ, but not which is newer.
 */
import { kubeletSkewMax } from '../../api/version.js'

export interface Version {
  readonly text: string
  readonly minor: number
  /** The major, minor and patch numbers of Kubernetes, followed by those of Quorate. */
  readonly numbers: readonly number[]
  /** Undefined for upstream Kubernetes, and for the builds of Quorate that predate build IDs. */
  readonly buildId: string | undefined
}

export interface Skew {
  /** The version of the installed Quorate. */
  readonly target: Version
  /** The newest version among the control plane nodes. */
  readonly cluster: Version
  readonly kubelets: readonly { readonly node: string; readonly version: Version }[]
}

/** Returns undefined if the string is not a Kubernetes version. */
export function parseVersion(text: string): Version | undefined {
  const [, release = '', own = '0.0.0'] = /^v?(1\.\d+\.\d+)(?:[+_]quorate\.(\d+\.\d+\.\d+).*)?/.exec(text) ?? []
  if (release === '') return undefined
  const numbers = [...release.split('.'), ...own.split('.')].map(Number)
  return { text, minor: numbers[1] ?? 0, numbers, buildId: /[+_]quorate\..+\.([0-9a-f]{8})$/.exec(text)?.[1] }
}

/** Returns a negative number if `a` is older than `b`, and 0 if they are equal or their order is unknown. */
export function compareVersions(a: Version, b: Version): number {
  const at = a.numbers.findIndex((number, index) => number !== b.numbers[index])
  if (at >= 0) return (a.numbers[at] ?? 0) - (b.numbers[at] ?? 0)
  return Number(a.buildId !== undefined) - Number(b.buildId !== undefined)
}

/** Returns whether these are different builds of one version, either of which may be the newer one. */
export function isOrderUnknown(a: Version, b: Version): boolean {
  return compareVersions(a, b) === 0 && a.buildId !== b.buildId
}

/** Returns a message for each violation of the version skew policy. */
export function validateVersionSkew({ target, cluster, kubelets }: Skew): string[] {
  const errors: string[] = []
  if (compareVersions(target, cluster) < 0)
    errors.push(`${target.text} is older than the cluster version ${cluster.text}. Downgrades are not supported.`)
  if (target.minor - cluster.minor > 1)
    errors.push(`${target.text} is more than one minor version newer than ${cluster.text}. Upgrade one minor version at a time.`)
  for (const { node, version } of kubelets)
    if (target.minor - version.minor > kubeletSkewMax)
      errors.push(
        `the kubelet on ${node} (${version.text}) would be more than ${kubeletSkewMax} minor versions behind the control plane. Upgrade that node first.`,
      )
  return errors
}
