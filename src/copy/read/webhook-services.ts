/** Finds the gaps of webhooks: the Services that the source does not show, and the servers that a copy cannot call. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import type { ValidatingWebhook } from '../../api/types/admissionregistration-v1.js'
import { type Gap, objectsOfKind } from '../copy.js'
import { asOmission } from '../omissions.js'
import { onlyInRehearsal } from './completeness.js'
import { Gaps } from './gaps.js'

export interface UnseenServices {
  /** NAMESPACE/NAME of each Service. */
  readonly keys: readonly string[]
  readonly gaps: readonly Gap[]
}

/** `isReallyMissing` returns whether the source would show the Service of that configuration in that namespace, if there were one. */
export function unseenServicesOf(
  objects: readonly UnknownObject[],
  isReallyMissing: (namespace: string, configuration: UnknownObject) => boolean,
): UnseenServices {
  const present = new Set(objectsOfKind<UnknownObject>(objects, 'v1', 'Service').map(keyOf))
  const keys = new Set<string>()
  const gaps = new Gaps()
  for (const configuration of objects.filter(isConfiguration)) {
    for (const webhook of (configuration.webhooks ?? []) as (ValidatingWebhook | null)[]) {
      const { namespace, name } = webhook?.clientConfig?.service ?? {}
      const key = `${namespace}/${name}`
      if (!namespace || !name || present.has(key) || isReallyMissing(namespace, configuration)) continue
      keys.add(key)
      const part = { subject: `Service ${key}` }
      // A webhook that fails open admits the controllers either way, but a rehearsal reports the sidecars that it then misses.
      const effect = webhook?.failurePolicy === 'Ignore' ? { ...part, limit: onlyInRehearsal } : part
      gaps.add(
        'Service',
        'The files do not show whether these Services of webhooks are available',
        key,
        'Export them with their pods.',
        effect,
      )
    }
  }
  return { keys: [...keys], gaps: gaps.list() }
}

/** The manifest of a webhook asks a cluster to enforce it, which a stand-in cannot do. */
export function addUncalledWebhooks(manifests: readonly UnknownObject[], gaps: Gaps): void {
  const problem = 'A copy never calls the webhooks of these manifests, so it cannot decide the requests that they cover'
  for (const each of manifests.filter(isConfiguration))
    gaps.add(each.kind ?? '', problem, keyOf(each), 'Test them on a cluster that is not a copy.', asOmission(each))
}

function isConfiguration({ kind = '' }: UnknownObject): boolean {
  return kind.endsWith('WebhookConfiguration')
}
