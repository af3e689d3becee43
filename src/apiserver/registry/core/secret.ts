import type { Secret } from '../../../api/types/core-v1.js'
import { keyPairError } from '../../../pki/key-pair.js'
import type { Strategy } from '../strategy.js'

/** Decoding has already merged stringData into data. */
export const secretStrategy: Strategy<Secret> = {
  resource: { group: '', resource: 'secrets' },
  generation: 'none',
  allowCreateOnUpdate: false,
  prepareForUpdate(secret, old) {
    if (!secret.type && old.type) secret.type = old.type
  },
  warnings({ type, data = {} }) {
    if (type !== 'kubernetes.io/tls') return []
    const [certificates = '', key = ''] = [data['tls.crt'], data['tls.key']].map((text) => atob(text ?? ''))
    const error = keyPairError(certificates, key)
    return error ? [error] : []
  },
  selectableFields: {
    type: (secret) => secret.type ?? '',
  },
}
