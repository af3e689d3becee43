/** Decides from the flags, the node image and the environment, in this order, which distribution and release a command asks for. */
import { resolve } from 'node:path'
import { kubernetesVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import type { ReleaseRequest } from './obtain.js'
import { type Distribution, distributions, type UpstreamRelease } from './release.js'
import { checkSupported, imageTag, imageVersion, minorOf, parseVersion, satisfies } from './version.js'

export interface DistributionFlags {
  readonly distribution?: Distribution
  readonly kubernetesVersion?: string
  readonly kubernetesDir?: string
}

/** Returns undefined for Quorate's own components. A version or a directory implies upstream's, but a node image alone does not. */
export function requestedRelease(flags: DistributionFlags, env: NodeJS.ProcessEnv, image?: string): ReleaseRequest | undefined {
  if ((distributionOfFlags(flags) ?? distributionOfEnvironment(env)) !== 'upstream') return undefined
  const directory = flags.kubernetesDir ?? (env.QUORATE_KUBERNETES_DIR || undefined)
  const variable = flags.kubernetesDir === undefined ? env.QUORATE_KUBERNETES_VERSION : undefined
  const version =
    versionOfFlags(flags) ??
    versionOfImage(image, directory) ??
    (variable ? parseVersion(variable, 'QUORATE_KUBERNETES_VERSION') : undefined)
  return { version, directory }
}

/** Returns whether a flag or a variable selects either distribution. */
export function isDistributionChosen(flags: DistributionFlags, env: NodeJS.ProcessEnv): boolean {
  return distributionOfFlags(flags) !== undefined || Boolean(env.QUORATE_DISTRIBUTION) || distributionOfEnvironment(env) === 'upstream'
}

/** Returns a phrase for each flag that contradicts an existing cluster. The environment chooses only for new clusters. */
export function releaseDifferences(flags: DistributionFlags, stored: UpstreamRelease | undefined, image?: string): string[] {
  const [given, actual] = [distributionOfFlags(flags), stored ? 'upstream' : 'quorate']
  if (given !== undefined && given !== actual) return [`--distribution is ${actual}, not ${given}`]
  if (!stored) return []
  // Releases up to 0.4.0 read only tags with a "v", so their clusters can have any version. Another tag's mismatch gets a warning.
  const isBinding = flags.kubernetesVersion === undefined && imageTag(image ?? '').startsWith('v')
  const ofImage = isBinding ? versionOfImage(image, stored.directory) : undefined
  // The image's own patch release may have been unavailable when the cluster was created.
  const version = ofImage && minorOf(ofImage) !== minorOf(stored.version) ? ofImage : versionOfFlags(flags)
  const directory = flags.kubernetesDir && resolve(flags.kubernetesDir)
  return [
    ...(version && !satisfies(stored.version, version) ? [`the Kubernetes version is ${stored.version}, not ${version}`] : []),
    ...(directory && directory !== stored.directory ? [`--kubernetes-dir is ${stored.directory ?? 'not set'}, not ${directory}`] : []),
  ]
}

/** Returns the variables that ask for something else than an existing cluster runs, and that no flag overrides. */
export function unusedVariables(flags: DistributionFlags, env: NodeJS.ProcessEnv, stored: UpstreamRelease | undefined): string[] {
  if (distributionOfFlags(flags) !== undefined) return []
  const { QUORATE_DISTRIBUTION: distribution, QUORATE_KUBERNETES_VERSION: version, QUORATE_KUBERNETES_DIR: directory } = env
  if (distribution && distribution !== (stored ? 'upstream' : 'quorate')) return ['QUORATE_DISTRIBUTION']
  if (distribution === 'quorate') return []
  return [
    ...(version && !(stored && satisfies(stored.version, version.replace(/^v?/, 'v'))) ? ['QUORATE_KUBERNETES_VERSION'] : []),
    ...(directory && resolve(directory) !== stored?.directory ? ['QUORATE_KUBERNETES_DIR'] : []),
  ]
}

export function needsOwnApiServer(flag: string): QuorateError {
  return new QuorateError('BadUsage', `${flag} needs Quorate's own API server, which the upstream distribution does not run`, {
    remedy: `Omit ${flag}, or use --distribution quorate.`,
  })
}

function distributionOfFlags(flags: DistributionFlags): Distribution | undefined {
  const { distribution, kubernetesDir } = flags
  const version = versionOfFlags(flags)
  if (kubernetesDir === '') throw new QuorateError('BadUsage', '--kubernetes-dir is empty', { remedy: 'Specify a directory.' })
  if (distribution !== 'quorate') return (version ?? kubernetesDir) ? 'upstream' : distribution
  const flag = kubernetesDir ? '--kubernetes-dir' : version && !satisfies(kubernetesVersion, version) && '--kubernetes-version'
  if (!flag) return distribution
  throw new QuorateError('BadUsage', `${flag} conflicts with --distribution quorate, which is always Kubernetes ${kubernetesVersion}`, {
    remedy: `Pass --distribution upstream, or omit ${flag}.`,
  })
}

function distributionOfEnvironment(env: NodeJS.ProcessEnv): Distribution {
  const name = env.QUORATE_DISTRIBUTION || (env.QUORATE_KUBERNETES_VERSION || env.QUORATE_KUBERNETES_DIR ? 'upstream' : 'quorate')
  const distribution = distributions.find((each) => each === name)
  if (distribution) return distribution
  throw new QuorateError('BadUsage', `QUORATE_DISTRIBUTION: ${JSON.stringify(name)} is not a distribution`, {
    remedy: `Set it to ${distributions.join(' or ')}.`,
  })
}

function versionOfFlags({ kubernetesVersion: text }: DistributionFlags): string | undefined {
  return text === undefined ? undefined : parseVersion(text, '--kubernetes-version')
}

/** Projects pin the patch release for which kind has an image, so a directory needs to match only its minor version. */
function versionOfImage(image: string | undefined, directory: string | undefined): string | undefined {
  const version = image && imageVersion(image)
  if (!version) return undefined
  checkSupported(version, `the node image ${image}`)
  return directory === undefined ? version : `v1.${minorOf(version)}`
}
