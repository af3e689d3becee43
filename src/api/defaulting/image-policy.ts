/** The default image pull policy is Always for :latest and IfNotPresent otherwise. */

const host = /^(?:[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?\.?)+(?::\d+)?$/
const part = /^[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*$/

/** The limit includes the registry, which defaults to docker.io. */
const nameLengthMax = 255

/** An invalid image name does not count as "latest". */
export function pullPolicyOf(image = ''): 'Always' | 'IfNotPresent' {
  const [tagged = '', digest] = image.split('@')
  const colon = tagged.indexOf(':', tagged.lastIndexOf('/') + 1)
  const name = colon < 0 ? tagged : tagged.slice(0, colon)
  const tag = colon >= 0 ? tagged.slice(colon + 1) : digest === undefined ? 'latest' : ''
  return tag === 'latest' && isImageName(name) ? 'Always' : 'IfNotPresent'
}

/** The first part is a registry when it looks like a host: with a dot, a port or a capital. */
function isImageName(name: string): boolean {
  // Such a name would be mistaken for an image ID.
  if (/^[a-f0-9]{64}$/.test(name)) return false
  const parts = name.split('/')
  const [first = ''] = parts
  const hasHost = parts.length > 1 && (/[.:A-Z]/.test(first) || first === 'localhost')
  const whole = hasHost ? name : `docker.io/${parts.length > 1 ? '' : 'library/'}${name}`
  return whole.length <= nameLengthMax && (!hasHost || host.test(first)) && parts.slice(hasHost ? 1 : 0).every((one) => part.test(one))
}
