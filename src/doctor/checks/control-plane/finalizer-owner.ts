import { resources } from '../../../client/resources.js'
import type { ClusterView } from '../../cluster-view.js'
import { kubectlOn } from '../../kubectl.js'
import { type Subject, subjectOf } from '../../subject.js'
import { visible } from '../../visible.js'

/** These parts of a finalizer's domain identify no controller. */
const generic = /^(kubernetes|finalizers?|example|resources?|service|.{0,3})$/

export interface StoppedOwner {
  readonly subject: Subject
  /** The phrase that follows its name, such as "is scaled to zero". */
  readonly state: string
  /** The commands that start it, if that is mechanical. */
  readonly commands: readonly string[]
}

/** Returns a Deployment without ready pods that is named after the domain of a finalizer, as operators usually are. */
export async function stoppedOwner(cluster: ClusterView, finalizers: readonly string[]): Promise<StoppedOwner | undefined> {
  const words = finalizers.flatMap(domainWords)
  const found = (await visible(cluster, resources.deployments)).find(
    ({ metadata, status }) => !status?.readyReplicas && words.some((word) => `-${metadata.name}-`.includes(`-${word}-`)),
  )
  return found && stoppedWorkload(subjectOf('Deployment', found), found.spec?.replicas)
}

/** Returns the parts of an API group or of a finalizer's domain that can identify a controller. */
export function domainWords(name: string): readonly string[] {
  return (name.split('/', 1)[0]?.split('.') ?? []).filter((word) => !generic.test(word))
}

/** Describes a workload that has no ready pods. */
export function stoppedWorkload(subject: Subject, replicas: number | undefined): StoppedOwner {
  if (replicas !== 0) return { subject, state: 'has no ready pods', commands: [] }
  return { subject, state: 'is scaled to zero', commands: [`${kubectlOn('scale', subject)} --replicas=1`] }
}
