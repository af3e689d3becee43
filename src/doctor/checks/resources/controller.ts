/** Finds the controller of a custom kind by its name, if it is not running. */
import { resources } from '../../../client/resources.js'
import type { ClusterView } from '../../cluster-view.js'
import { subjectOf } from '../../subject.js'
import { visible } from '../../visible.js'
import { domainWords, type StoppedOwner, stoppedWorkload } from '../control-plane/finalizer-owner.js'
import type { CustomKind } from './custom-objects.js'

/** An application can have a word of the API group in its name too, and can be scaled to zero on purpose. */
export async function stoppedController(cluster: ClusterView, { group, kind }: CustomKind): Promise<StoppedOwner | undefined> {
  const words = [...domainWords(group), `${kind.toLowerCase()}-controller`]
  const isController = (name: string): boolean =>
    words.some((word) => `-${name}-`.includes(`-${word}-`) && (/controller|operator|manager/.test(name) || word.includes('-')))
  const workloads = [
    ...(await visible(cluster, resources.deployments)).map((workload) => ({ workload, subject: subjectOf('Deployment', workload) })),
    ...(await visible(cluster, resources.statefulSets)).map((workload) => ({ workload, subject: subjectOf('StatefulSet', workload) })),
  ]
  // The other parts of an add-on, such as its webhook, have a suffix.
  const [found] = workloads
    .filter(({ subject }) => isController(subject.name))
    .sort((a, b) => a.subject.name.length - b.subject.name.length)
  return found && !found.workload.status?.readyReplicas ? stoppedWorkload(found.subject, found.workload.spec?.replicas) : undefined
}
