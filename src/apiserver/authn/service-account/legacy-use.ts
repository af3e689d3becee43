/** Records the date of a legacy token's last use on its Secret, and detects tokens that were invalidated for disuse (KEP-2799). */
import type { Secret } from '../../../api/types/core-v1.js'
import { legacyTokenInvalidSinceLabel, legacyTokenLastUsedLabel } from '../../../api/well-known.js'
import { type Clock, dateOf } from '../../../base/clock.js'
import { resources } from '../../../client/resources.js'
import type { ServerAccess } from '../../access.js'

/** Returns a function that records a use and returns whether the token is still valid. */
export function legacyUse({ access, clock }: { readonly access: ServerAccess; readonly clock: Clock }): (secret: Secret) => boolean {
  const secrets = access.client.resource<Secret>(resources.secrets)
  /** Avoids repeated patches until the cache holds the updated Secret. */
  const noted = new WeakSet<Secret>()
  return (secret) => {
    const { name = '', namespace = '', uid, labels = {} } = secret.metadata
    const today = dateOf(clock.now())
    if (labels[legacyTokenLastUsedLabel] !== today && !noted.has(secret)) {
      noted.add(secret)
      const body = { metadata: { uid, labels: { [legacyTokenLastUsedLabel]: today } } }
      // A failed patch must not fail the request.
      void secrets.patch(namespace, name, { type: 'merge', body }).catch(() => noted.delete(secret))
    }
    return !labels[legacyTokenInvalidSinceLabel]
  }
}
