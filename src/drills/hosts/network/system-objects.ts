/** Changes the objects of the network add-ons, and restores them when the drill ends. */
import { isReady } from '../../../api/conditions.js'
import type { KubeObject } from '../../../api/object.js'
import { ignoreNotFound } from '../../../api/status.js'
import { QuorateError } from '../../../base/errors.js'
import { resources } from '../../../client/resources.js'
import type { Bench } from '../../drill.js'
import { until } from '../../judge.js'

type Kind = 'configMaps' | 'services' | 'deployments' | 'daemonSets' | 'clusterRoleBindings'
/** The value of the label k8s-app on an add-on's pods. */
export type AddonLabel = 'kube-dns' | 'kube-proxy' | 'quorate-network'

const notesKey = 'systemObjects'
const namespaceOf = (kind: Kind): string => (kind === 'clusterRoleBindings' ? '' : 'kube-system')
const savedObjects = ({ notes }: Bench): readonly (readonly [Kind, KubeObject])[] => JSON.parse(notes.get(notesKey) ?? '[]')
const clientOf = ({ client }: Bench, kind: Kind) => client.resource<KubeObject>(resources[kind])

async function save(bench: Bench, kind: Kind, name: string): Promise<KubeObject> {
  const object = await clientOf(bench, kind).get(namespaceOf(kind), name)
  const { namespace, labels, annotations } = object.metadata
  const copy = { ...object, metadata: { name, namespace, labels, annotations } }
  bench.notes.set(notesKey, JSON.stringify([...savedObjects(bench), [kind, copy]]))
  return copy
}

export async function patchObject(bench: Bench, kind: Kind, name: string, body: object): Promise<void> {
  await save(bench, kind, name)
  await clientOf(bench, kind).patch(namespaceOf(kind), name, { type: 'strategic', body })
}

/** Returns the deleted object in a form that can be created again. */
export async function deleteObject(bench: Bench, kind: Kind, name: string): Promise<KubeObject> {
  const object = await save(bench, kind, name)
  await clientOf(bench, kind).delete(namespaceOf(kind), name)
  return object
}

/** Rewrites one key of a ConfigMap. Throws if `change` leaves the text as it is, because the fault would then be missing. */
export async function editConfig(bench: Bench, name: string, key: string, change: (text: string) => string): Promise<void> {
  const text = (await bench.client.resource(resources.configMaps).get('kube-system', name)).data?.[key] ?? ''
  if (change(text) === text)
    throw new QuorateError('DrillUnfit', `the drill cannot change ConfigMap kube-system/${name}, because it differs from the original`, {
      remedy: 'Restore the ConfigMap, or choose another drill.',
    })
  await patchObject(bench, 'configMaps', name, { data: { [key]: change(text) } })
}

export async function restoreObjects(bench: Bench): Promise<void> {
  for (const [kind, object] of savedObjects(bench).toReversed()) {
    const [objects, namespace, name] = [clientOf(bench, kind), namespaceOf(kind), object.metadata.name ?? '']
    // The cluster IP and the roleRef cannot be updated.
    if (kind === 'services' || kind === 'clusterRoleBindings') await ignoreNotFound(objects.delete(namespace, name))
    await ((await ignoreNotFound(objects.get(namespace, name))) ? objects.update(object) : objects.create(object))
  }
  bench.notes.set(notesKey, '[]')
}

async function podsOf({ client }: Bench, addon: AddonLabel) {
  return (await client.resource(resources.pods).list({ namespace: 'kube-system', labelSelector: `k8s-app=${addon}` })).items
}

/** Deletes the pods of an add-on, and waits until they have stopped. */
export async function replacePods(bench: Bench, addon: AddonLabel): Promise<void> {
  const pods = bench.client.resource(resources.pods)
  const old = (await podsOf(bench, addon)).map(({ metadata }) => metadata.name ?? '')
  await Promise.all(old.map((name) => ignoreNotFound(pods.delete('kube-system', name, { gracePeriodSeconds: 1 }))))
  await until(
    bench,
    `stop the pods of ${addon}`,
    async () => !(await podsOf(bench, addon)).some(({ metadata }) => old.includes(metadata.name ?? '')),
  )
}

/** Replaces the pods of an add-on unless all are ready, because a pod in back-off can wait for minutes. */
export async function reviveAddon(bench: Bench, addon: AddonLabel): Promise<void> {
  const areAllReady = async () => {
    const pods = await podsOf(bench, addon)
    return pods.length > 0 && pods.every((pod) => isReady(pod) || pod.metadata.deletionTimestamp)
  }
  if (await areAllReady()) return
  await replacePods(bench, addon)
  await until(bench, `restart ${addon}`, areAllReady)
}
