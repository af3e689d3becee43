/**
 * Encrypts values for storage. A stored value starts with a prefix that identifies the provider, such as "k8s:enc:aesgcm:v1:KEY:". `path`
 * is the value's key in the store. Authenticating it prevents a value from being moved to another key.
 */
export interface Transformer {
  readonly prefix: string
  encrypt(plain: Uint8Array, path: string): Uint8Array
  /** Takes a value without its prefix. `isStale` means that the value should be rewritten. Returns a promise only if it calls a plugin. */
  decrypt(ciphertext: Uint8Array, path: string): Decrypted | Promise<Decrypted>
}

export interface Decrypted {
  readonly value: Uint8Array
  readonly isStale: boolean
}

/** No configured provider can decrypt a value. The stored value is unchanged. */
export class UnreadableValueError extends Error {
  override readonly name = 'UnreadableValueError'
  /** Holds the revision of the value, so that a caller can delete exactly this one. */
  readonly revision: number
  constructor({ key, revision }: { readonly key: string; readonly revision: number }, why: string, options?: { cause: unknown }) {
    super(`unable to transform key ${JSON.stringify(key)}: ${why}`, options)
    this.revision = revision
  }
}

const anyPrefix = 'k8s:enc:'

/** Stores values unencrypted. It rejects encrypted values on read. */
export const identity: Transformer = {
  prefix: '',
  encrypt: (plain) => plain,
  decrypt(value) {
    if (startsWith(value, anyPrefix)) throw new Error('identity transformer tried to read encrypted data')
    return { value, isStale: false }
  },
}

/** Encrypts with the first transformer and decrypts with any of them. A value is stale unless the first one wrote it. */
export function firstOf(transformers: readonly Transformer[], prefix = ''): Transformer {
  const [first = identity] = transformers
  return {
    prefix,
    encrypt: (plain, path) => withPrefix(first.prefix, first.encrypt(plain, path)),
    decrypt(value, path) {
      const found = transformers.find((one) => startsWith(value, one.prefix) && (one.prefix !== '' || !startsWith(value, anyPrefix)))
      if (!found) throw new Error('no matching prefix found')
      const answer = found.decrypt(value.subarray(found.prefix.length), path)
      if (found === first) return answer
      return answer instanceof Promise ? answer.then(stale) : stale(answer)
    },
  }
}

const stale = ({ value }: Decrypted): Decrypted => ({ value, isStale: true })

/** Names of keys are ASCII, as are all prefixes. */
function startsWith(value: Uint8Array, prefix: string): boolean {
  if (value.length < prefix.length) return false
  for (let at = 0; at < prefix.length; at++) if (value[at] !== prefix.charCodeAt(at)) return false
  return true
}

function withPrefix(prefix: string, value: Uint8Array): Uint8Array {
  if (prefix === '') return value
  const whole = new Uint8Array(prefix.length + value.length)
  for (let at = 0; at < prefix.length; at++) whole[at] = prefix.charCodeAt(at)
  whole.set(value, prefix.length)
  return whole
}
