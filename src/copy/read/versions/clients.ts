/** Finds the API versions in which clients have written a stored object. */
import { groupBy } from '../../../api/lists.js'
import type { UnknownObject } from '../../../api/object.js'
import { isRecord } from '../../../base/record.js'
import type { ApiUse } from '../../version-facts.js'
import { textOf } from './text.js'

type Client = Pick<ApiUse, 'apiVersion' | 'evidence' | 'client'>

/** These field managers are parts of Kubernetes, so the upgrade replaces them. */
const ownManagers = /^(?:kube-(?:apiserver|controller-manager|scheduler)|kubelet|k3s|api-priority-and-fairness-[\w-]+)$/
/** Kubernetes removes only such versions. */
const prerelease = /v\d(?:alpha|beta)\d/

export function clientsOf(object: UnknownObject): Client[] {
  return [...fieldManagers(object), ...lastApplied(object)]
}

/** A manager keeps its entry for an old version after it has moved to a new one, so only its latest entries count. */
function fieldManagers({ metadata: { managedFields } }: UnknownObject): Client[] {
  const entries: Record<string, unknown>[] = Array.isArray(managedFields) ? (managedFields as unknown[]).filter(isRecord) : []
  if (!entries.some(({ apiVersion }) => prerelease.test(textOf(apiVersion) ?? ''))) return []
  return [...groupBy(entries, ({ manager }) => textOf(manager) ?? '')].flatMap(([client, own]) => {
    if (ownManagers.test(client)) return []
    const times = own.map(({ time }) => textOf(time) ?? '')
    const latest = times.toSorted().at(-1)
    const current = own.filter((_, at) => times[at] === latest || times[at] === '')
    return current.map(({ apiVersion }): Client => ({ apiVersion: textOf(apiVersion) ?? '', evidence: 'managed-fields', client }))
  })
}

function lastApplied({ metadata }: UnknownObject): Client[] {
  const text: unknown = metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration']
  if (typeof text !== 'string' || !prerelease.test(text)) return []
  try {
    const { apiVersion } = JSON.parse(text) as { apiVersion?: unknown }
    return typeof apiVersion === 'string' ? [{ apiVersion, evidence: 'last-applied' }] : []
  } catch {
    // No client can apply such a configuration either.
    return []
  }
}
