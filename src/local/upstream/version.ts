/** Parses and compares the versions of upstream Kubernetes. */
import { kubernetesMinor } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'

/** The first release without dockershim. Earlier kubelets need other flags, and before 1.23 a CRI version that containerd 2 lacks. */
export const oldestMinor = 24

/** Outside a lab, Quorate writes the components' flags itself, and they are those of recent releases. */
export const oldestMinorWithoutKubeadm = 31

const versionPattern = /^v?(1\.(?:0|[1-9]\d{0,2})(?:\.(?:0|[1-9]\d{0,2})(?:-(?:alpha|beta|rc)\.\d{1,3})?)?)$/

/** Returns a minor version such as v1.34, or a full version such as v1.34.3. `source` names the flag or variable in errors. */
export function parseVersion(text: string, source: string): string {
  const [, digits] = versionPattern.exec(text) ?? []
  if (digits === undefined)
    throw new QuorateError('BadUsage', `${source}: ${JSON.stringify(text)} is not a Kubernetes version`, {
      remedy: `Specify a minor version such as 1.${kubernetesMinor}, or a full version such as v1.${kubernetesMinor}.0.`,
    })
  return checkSupported(`v${digits}`, source)
}

/** Returns the version, or throws QuorateError if it is too old. */
export function checkSupported(version: string, source: string): string {
  if (minorOf(version) >= oldestMinor) return version
  throw new QuorateError('BadUsage', `${source}: Kubernetes ${version} is not supported`, { remedy: `Use 1.${oldestMinor} or later.` })
}

export function minorOf(version: string): number {
  return Number(version.split('.')[1])
}

export function isFullVersion(text: string): boolean {
  return text.startsWith('v') && versionPattern.test(text) && text.split('.').length > 2
}

/** Returns whether a full version is the requested one, or belongs to the requested minor version. Build metadata does not count. */
export function satisfies(version: string, requested: string): boolean {
  return version.replace(/\+.*/, '') === requested || version.startsWith(`${requested}.`)
}

/** Returns the full versions that are not prereleases, newest first. */
export function stableVersions(versions: readonly string[]): string[] {
  return versions
    .filter((version) => isFullVersion(version) && !version.includes('-'))
    .toSorted((a, b) => b.localeCompare(a, 'en', { numeric: true }))
}

/** The oldest release that has a node image. A tag such as 1.2.0 is the version of the image itself. */
const oldestImageMinor = 11

/** Returns the version in the tag of a node image, such as kindest/node:v1.34.0@sha256:DIGEST, or undefined if the tag is not one. */
export function imageVersion(image: string): string | undefined {
  const tag = imageTag(image)
  if (isFullVersion(tag)) return tag
  return isFullVersion(`v${tag}`) && minorOf(tag) >= oldestImageMinor ? `v${tag}` : undefined
}

/** Returns an empty string if the image has no tag. */
function imageTag(image: string): string {
  return /:([^:/]+)$/.exec(image.replace(/@.*/s, ''))?.[1] ?? ''
}
