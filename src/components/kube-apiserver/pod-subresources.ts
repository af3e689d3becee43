/** Implements --disable-pod-subresources. */
import { FlagError, type Flags } from '../../component-base/flags/flags.js'

const required: readonly string[] = ['binding', 'status']
const optional: readonly string[] = [
  'attach',
  'dynamic',
  'ephemeralcontainers',
  'eviction',
  'exec',
  'log',
  'portforward',
  'proxy',
  'resize',
]

/** Returns the subresources of pods that the server must not serve. Throws FlagError for one that is unknown or required. */
export function disabledPodSubresources(flags: Flags): string[] {
  const names = flags.list('disable-pod-subresources')
  const invalid = names.find((name) => !optional.includes(name))
  if (invalid === undefined) return names
  const quoted = JSON.stringify(invalid)
  const why = required.includes(invalid)
    ? `pod subresource ${quoted} is required for core pod lifecycle and cannot be disabled`
    : `unknown pod subresource ${quoted}, valid values are: ${optional.join(', ')}`
  throw new FlagError(`--disable-pod-subresources: ${why}`)
}
