import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { ClusterView } from '../../cluster-view.js'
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

/** Returns a Deployment without ready pods that is named after an API group or the domain of a finalizer, as operators usually are. */
export async function stoppedOwner(cluster: ClusterView, finalizers: readonly string[]): Promise<StoppedOwner | undefined> {
  const words = finalizers.flatMap((each) => each.split('/', 1)[0]?.split('.') ?? []).filter((word) => !generic.test(word))
  const found = (await visible(cluster, resources.deployments)).find(
    ({ metadata, status }) => !status?.readyReplicas && words.some((word) => `-${metadata.name}-`.includes(`-${word}-`)),
  )
  if (!found) return undefined
  const subject = subjectOf('Deployment', found)
  if (found.spec?.replicas !== 0) return { subject, state: 'has no ready pods', commands: [] }
  return {
    subject,
    state: 'is scaled to zero',
    commands: [sh`kubectl scale deployment ${subject.name} -n ${subject.namespace} --replicas=1`],
  }
}
