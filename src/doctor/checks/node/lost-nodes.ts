import { isReady } from '../../../api/conditions.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { ClusterView } from '../../cluster-view.js'
import { machineSubject, type Subject, subjectOf } from '../../subject.js'
import { visible } from '../../visible.js'

/** Returns a function that lists the subjects that may explain unready pods: the pods, their hosts and their NotReady nodes. */
export async function unreadyReasons(cluster: ClusterView): Promise<(pods: readonly Pod[]) => readonly Subject[]> {
  const nodes = await visible(cluster, resources.nodes)
  const lost = new Set(nodes.filter((node) => !isReady(node)).map(({ metadata }) => metadata.name))
  return (pods) => {
    const below = new Set(pods.flatMap(({ spec }) => (spec?.nodeName && lost.has(spec.nodeName) ? [spec.nodeName] : [])))
    // A host shows its fault before its Node becomes NotReady.
    const hosts = new Set(pods.flatMap(({ spec }) => spec?.nodeName ?? []))
    return [
      ...pods.map((pod) => subjectOf('Pod', pod)),
      ...[...hosts].map(machineSubject),
      ...[...below].map((name) => ({ kind: 'Node', namespace: '', name })),
    ]
  }
}
