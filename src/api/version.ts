/** The Kubernetes release whose API Quorate serves. After changing it, follow "Updating Kubernetes" in CONTRIBUTING.md. */
export const kubernetesVersion = 'v1.37.0'
/** The minor version of that release: 37 for v1.37.0. */
export const kubernetesMinor = Number(kubernetesVersion.split('.')[1])
export const packageVersion = process.env.QUORATE_VERSION ?? '0.0.0-dev'
/** The version that /version and nodes report, which is the Kubernetes release plus Quorate's version. */
export const gitVersion = `${kubernetesVersion}+quorate.${packageVersion}`
/** The output of --version, in the format of upstream's components. */
export const versionLine = `Kubernetes ${gitVersion}`
export const platformName = `${process.platform === 'win32' ? 'windows' : process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}`
