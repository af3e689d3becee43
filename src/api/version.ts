/** The Kubernetes release whose API Quorate serves. After changing it, follow "Updating Kubernetes" in CONTRIBUTING.md. */
export const kubernetesVersion = 'v1.37.0'
/** The minor version of that release: 37 for v1.37.0. */
export const kubernetesMinor = Number(kubernetesVersion.split('.')[1])
export const packageVersion = process.env.QUORATE_VERSION ?? '0.0.0-dev'
/** What /version and nodes say: the release, and that it is ours. */
export const gitVersion = `${kubernetesVersion}+quorate.${packageVersion}`
/** What --version of upstream's components prints. */
export const versionLine = `Kubernetes ${gitVersion}`
export const platformName = `${process.platform === 'win32' ? 'windows' : process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}`
