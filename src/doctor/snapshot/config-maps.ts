/** Reads the ConfigMaps of a namespace that has a problem, once for all readers. They are too large to list in all namespaces. */
import type { KubeObject } from '../../api/object.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import type { Store } from '../../dependencies/settings.js'
import { rootCaConfigMap } from '../../kubelet/volumes/missing-reference.js'
import { objectsUsedBy } from '../objects/used-objects.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import { readObject } from '../reads/read-object.js'
import { perRun } from './per-run.js'
import type { Snapshot } from './snapshot.js'
import { type Subject, subjectOf, subjectText } from '../objects/subject.js'

export function readConfigMap(cluster: Snapshot, { namespace, name }: Omit<Subject, 'kind'>): Promise<ConfigMap | undefined> {
  return readObject(cluster, `/api/v1/namespaces/${encodeURIComponent(namespace)}/configmaps/${encodeURIComponent(name)}`)
}

/** Returns undefined if the user may not list them, or if a bundle of an earlier release has only single ConfigMaps. */
export const configMapsIn = perRun(async (cluster, namespace: string): Promise<readonly ConfigMap[] | undefined> => {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/configmaps`
  return unlessFailed(readObject<{ readonly items?: readonly ConfigMap[] }>(cluster, path).then((list) => list?.items ?? []))
})

/** Returns the ConfigMaps and Secrets of a namespace. One that a pod uses but the doctor cannot read has unknown keys. */
export const storesIn = perRun(async (cluster, namespace: string): Promise<readonly Store[]> => {
  const isHere = ({ metadata }: KubeObject): boolean => metadata.namespace === namespace
  const used = new Map(
    cluster.pods
      .filter(isHere)
      .flatMap(objectsUsedBy)
      .map((each) => [subjectText(each), each]),
  )
  const usedOf = (kind: string): readonly Subject[] => [...used.values()].filter((each) => each.kind === kind)
  const storeOf = (subject: Subject, keys: readonly string[] | undefined, values?: ConfigMap['data']): Store => ({
    ...subject,
    data: { ...Object.fromEntries((keys ?? []).map((key) => [key, undefined])), ...values },
    hasUnknownKeys: keys === undefined,
    isUsed: used.has(subjectText(subject)),
  })
  const mapStore = (subject: Subject, map: ConfigMap | undefined): Store =>
    storeOf(subject, map && Object.keys(map.binaryData ?? {}), map?.data)

  const [listedMaps, listedSecrets] = await Promise.all([
    configMapsIn(cluster, namespace),
    unlessFailed(cluster.metadata(resources.secrets)),
  ])
  const maps =
    listedMaps?.map((map) => mapStore(subjectOf('ConfigMap', map), map)) ??
    (await Promise.all(usedOf('ConfigMap').map(async (each) => mapStore(each, await unlessFailed(readConfigMap(cluster, each))))))
  const secrets = (listedSecrets?.filter(isHere).map((each) => subjectOf('Secret', each)) ?? usedOf('Secret')).map(async (each) => {
    const keys = await unlessFailed(cluster.secretKeys(namespace, each.name))
    return storeOf(each, keys?.length ? keys : undefined)
  })
  return [...maps.filter(({ name }) => name !== rootCaConfigMap), ...(await Promise.all(secrets))]
})
