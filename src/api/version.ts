/** The Kubernetes release whose API Quorate serves. After changing it, follow "Updating Kubernetes" in CONTRIBUTING.md. */
export const kubernetesVersion = 'v1.38.0'
/** The minor version of that release: 37 for v1.37.0. */
export const kubernetesMinor = Number(kubernetesVersion.split('.')[1])
export const packageVersion = process.env.QUORATE_VERSION ?? '0.0.0-dev'
/** A digest of the sources, which distinguishes builds that have the same version. See scripts/build-id.mjs. */
export const buildId = process.env.QUORATE_BUILD_ID ?? '00000000'
/** The Kubernetes release plus Quorate's version, which many builds share. */
export const releaseVersion = `${kubernetesVersion}+quorate.${packageVersion}`
/** The version that /version and nodes report. Semantic Versioning ignores the part after "+" when it compares versions. */
export const gitVersion = `${releaseVersion}.${buildId}`
/** The output of --version, in the format of upstream's components. */
export const versionLine = `Kubernetes ${gitVersion}`
export const platformName = `${process.platform === 'win32' ? 'windows' : process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}`

/** The number of minor versions by which the version skew policy lets a kubelet or kube-proxy be older than the API server. */
export const kubeletSkewMax = 3

/** Returns 36 for "v1.36.0-eks-1a2b3c" or "1.36", and undefined for a string that does not start with a Kubernetes version. */
export function minorVersionOf(version: string | undefined): number | undefined {
  const minor = /^v?1\.(\d+)/.exec(version ?? '')?.[1]
  return minor === undefined ? undefined : Number(minor)
}

/** Returns whether a version is known to be older than a minor version of Kubernetes. */
export function isBeforeMinor(version: string | undefined, minor: number): boolean {
  const found = minorVersionOf(version)
  return found !== undefined && found < minor
}
