/** Decides from the flags, the node image and the environment, in this order, which distribution and release a command asks for. */
import { resolve } from 'node:path'
import { kubernetesVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import type { ReleaseRequest } from './obtain.js'
import { type Distribution, distributions, type UpstreamRelease } from './release.js'
import { checkSupported, imageVersion, minorOf, parseVersion, satisfies } from './version.js'

export interface DistributionFlags {
  readonly distribution?: Distribution
  readonly kubernetesVersion?: string
  readonly kubernetesDir?: string
}

/** Returns undefined for Quorate's own components. A version, a directory or a node image with a version implies upstream's. */
export function requestedRelease(flags: DistributionFlags, env: NodeJS.ProcessEnv, image?: string): ReleaseRequest | undefined {
  const isPinned = image !== undefined && imageVersion(image) !== undefined
  if ((distributionOfFlags(flags) ?? distributionOfEnvironment(env) ?? (isPinned ? 'upstream' : 'quorate')) !== 'upstream') return undefined
  const directory = flags.kubernetesDir ?? (env.QUORATE_KUBERNETES_DIR || undefined)
  const variable = flags.kubernetesDir === undefined ? env.QUORATE_KUBERNETES_VERSION : undefined
  return { version: versionOfFlags(flags) ?? agreedVersion(versionOfImage(image, directory), variable), directory }
}

/** Returns whether a flag or a variable selects either distribution. */
export function isDistributionChosen(flags: DistributionFlags, env: NodeJS.ProcessEnv): boolean {
  return (distributionOfFlags(flags) ?? distributionOfEnvironment(env)) !== undefined
}

/** Returns the flag or variable with which the user has chosen the components in place of those that a node image names. */
export function overrulingChoice(flags: DistributionFlags, env: NodeJS.ProcessEnv): string | undefined {
  if (flags.distribution === 'quorate') return '--distribution quorate'
  if (flags.kubernetesVersion !== undefined) return '--kubernetes-version'
  if (flags.kubernetesDir !== undefined) return '--kubernetes-dir'
  if (flags.distribution === undefined && env.QUORATE_DISTRIBUTION === 'quorate') return 'QUORATE_DISTRIBUTION=quorate'
  return env.QUORATE_KUBERNETES_DIR ? 'QUORATE_KUBERNETES_DIR' : undefined
}

/** Returns a phrase for each flag that contradicts an existing cluster. */
export function releaseDifferences(flags: DistributionFlags, stored: UpstreamRelease | undefined): string[] {
  const [given, actual] = [distributionOfFlags(flags), stored ? 'upstream' : 'quorate']
  if (given !== undefined && given !== actual) return [`--distribution is ${actual}, not ${given}`]
  if (!stored) return []
  const version = versionOfFlags(flags)
  const directory = flags.kubernetesDir && resolve(flags.kubernetesDir)
  return [
    ...(version && !satisfies(stored.version, version) ? [`the Kubernetes version is ${stored.version}, not ${version}`] : []),
    ...(directory && directory !== stored.directory ? [`--kubernetes-dir is ${stored.directory ?? 'not set'}, not ${directory}`] : []),
  ]
}

/** Returns the variables that ask for something else than an existing cluster runs, and that no flag overrides. */
export function unusedVariables(flags: DistributionFlags, env: NodeJS.ProcessEnv, stored: UpstreamRelease | undefined): string[] {
  if (flags.distribution === 'quorate' || flags.kubernetesVersion !== undefined || flags.kubernetesDir !== undefined) return []
  const { QUORATE_KUBERNETES_VERSION: version, QUORATE_KUBERNETES_DIR: directory } = env
  const distribution = flags.distribution ?? env.QUORATE_DISTRIBUTION
  const ofDistribution = distribution && distribution !== (stored ? 'upstream' : 'quorate') ? ['QUORATE_DISTRIBUTION'] : []
  if (distribution === 'quorate') return ofDistribution
  return [
    ...ofDistribution,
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

function distributionOfEnvironment(env: NodeJS.ProcessEnv): Distribution | undefined {
  const name = env.QUORATE_DISTRIBUTION
  if (!name) return env.QUORATE_KUBERNETES_VERSION || env.QUORATE_KUBERNETES_DIR ? 'upstream' : undefined
  const distribution = distributions.find((each) => each === name)
  if (distribution) return distribution
  throw new QuorateError('BadUsage', `QUORATE_DISTRIBUTION: ${JSON.stringify(name)} is not a distribution`, {
    remedy: `Set it to ${distributions.join(' or ')}.`,
  })
}

function versionOfFlags({ kubernetesVersion: text }: DistributionFlags): string | undefined {
  return text === undefined ? undefined : parseVersion(text, '--kubernetes-version')
}

/** Neither pin overrides the other, because a test matrix that varies one of them would then test only one version. */
function agreedVersion(ofImage: string | undefined, variable: string | undefined): string | undefined {
  if (!variable) return ofImage
  const ofVariable = parseVersion(variable, 'QUORATE_KUBERNETES_VERSION')
  if (ofImage === undefined || satisfies(ofVariable, ofImage)) return ofVariable
  if (satisfies(ofImage, ofVariable)) return ofImage
  throw new QuorateError('BadUsage', `QUORATE_KUBERNETES_VERSION is ${ofVariable}, but the node image has Kubernetes ${ofImage}`, {
    remedy: 'Unset the variable, or choose the version with --kubernetes-version.',
  })
}

/** Projects pin the patch release for which kind has an image, so a directory needs to match only its minor version. */
function versionOfImage(image: string | undefined, directory: string | undefined): string | undefined {
  const version = image && imageVersion(image)
  if (!version) return undefined
  checkSupported(version, `the node image ${image}`)
  return directory === undefined ? version : `v1.${minorOf(version)}`
}
