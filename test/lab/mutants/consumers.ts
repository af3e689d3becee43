/** Replaces the pods that use a changed object, as a drain or the next rollout would do sooner or later. */
import { ignoreNotFound } from '../../../src/api/status.js'
import type { Pod } from '../../../src/api/types/core-v1.js'
import type { ObjectMeta } from '../../../src/api/types/meta-v1.js'
import { resources } from '../../../src/client/resources.js'
import { fieldsOf } from '../../../src/drills/random/fields.js'
import type { Installation } from './installation.js'

/** The resources that pods consume, with the sorts of fields that refer to them. */
const consumed = [
  ['configMaps', /^configMap.*\.name$/],
  ['secrets', /^secretName$|secret.*\.name$/i],
  ['serviceAccounts', /^serviceAccountName$/],
  ['persistentVolumeClaims', /^claimName$/],
] as const

/** The status of a PersistentVolumeClaim changes whenever its pod is replaced, so only its deletion counts. */
function versionOf(resource: string, { resourceVersion, deletionTimestamp = 'exists' }: ObjectMeta): string | undefined {
  return resource === 'persistentVolumeClaims' ? deletionTimestamp : resourceVersion
}

/** Returns a function that deletes the consumers of everything that has changed since its last call. An operator can cause that too. */
export async function watchConsumed({ lab: { client }, application, namespace }: Installation): Promise<() => Promise<void>> {
  const pods = client.resource(resources.pods)
  const versions = (): Promise<Map<unknown, string | undefined>[]> =>
    Promise.all(
      consumed.map(async ([resource]) => {
        const { items } = await client.resource(resources[resource], { metadataOnly: true }).list({ namespace })
        return new Map(items.map(({ metadata }) => [metadata.name, versionOf(resource, metadata)]))
      }),
    )
  let known = await versions()
  let isDone = false
  return async () => {
    if (isDone) return
    // Without an operator, nothing changes after the mutation itself.
    isDone = !application.operators
    const [before, now] = [known, await versions()]
    known = now
    const changed = before.map((each, at) => [...each.keys()].filter((name) => each.get(name) !== now[at]?.get(name)))
    if (changed.flat().length === 0) return
    const isConsumer = (pod: Pod): boolean =>
      fieldsOf(pod).some(({ sort, value }) => consumed.some(([, pattern], at) => pattern.test(sort) && changed[at]?.includes(value)))
    for (const { metadata } of (await pods.list({ namespace })).items.filter(isConsumer))
      await ignoreNotFound(pods.delete(namespace, metadata.name ?? ''))
  }
}
