/** Names operations as upstream's GetOperationIDAndTags does. Client generators turn tags into classes and IDs into methods. */

/** Converts text to camel case. */
function joined(text: string, capital: boolean): string {
  const words = text.split(/[^\p{L}\d_]+/u).filter((word) => word !== '')
  return words.map((word, i) => (i > 0 || capital ? word.charAt(0).toUpperCase() + word.slice(1) : word)).join('')
}

const shortGroup = (group: string) => (group === '' ? 'core' : group.replace(/\.k8s\.io$/, ''))

/** Returns a name such as "AppsV1", or "Core" if the version is omitted. */
export function groupVersionName(group: string, version = ''): string {
  return joined(shortGroup(group), true) + joined(version, true)
}

/** Returns a tag such as "apps_v1" or "rbacAuthorization_v1". */
export function tagOf(group: string, version?: string): string {
  const tag = joined(shortGroup(group), false)
  return version === undefined ? tag : `${tag}_${version}`
}

export const capital = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)
