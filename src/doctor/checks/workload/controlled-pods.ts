import type { KubeObject } from '../../../api/object.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { ClusterView } from '../../cluster-view.js'
import { grouped } from '../../workloads.js'

const controllerUid = ({ metadata }: Pod): string => metadata.ownerReferences?.find(({ controller }) => controller)?.uid ?? ''

/** Returns a lookup of the pods that an object controls directly. */
export async function controlledPods(cluster: ClusterView): Promise<(owner: KubeObject) => readonly Pod[]> {
  const groups = grouped(await cluster.list(resources.pods), controllerUid)
  const byOwner = new Map<string | undefined, readonly Pod[]>(groups.map((pods) => [controllerUid(pods[0]), pods]))
  return ({ metadata }) => byOwner.get(metadata.uid) ?? []
}
