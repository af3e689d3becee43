import type { Pod } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import { podCondition } from '../../../controllers/common/pods.js'
import { msSince } from '../../age.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { subjectOf, subjectText } from '../../subject.js'
import { clipped } from '../../text.js'
import { grouped, isToRun, podsText, workloadOf } from '../../workloads.js'

/** The network of a node that has just joined is refused a few times before its add-on runs. */
const graceMs = 30_000

interface Problem {
  /** Goes on after "Deployment shop/web cannot start on node-1: ", or after "new pods cannot start on node-1: ". */
  readonly why: string
  readonly remedy: string
  /** It meets every pod of the node. */
  readonly isOfNode?: true
}

interface Stuck extends Problem {
  readonly pod: Pod
  readonly message: string
}

/** Pods that have a node but not even a sandbox there. Their status says ContainerCreating for ever, only an event says why. */
export const sandboxFailed: Check = {
  id: 'sandbox-failed',
  area: 'application',
  title: 'pods whose sandbox cannot be created (network plugin, RuntimeClass, memory limit)',
  async run(cluster) {
    const waiting = (await cluster.list(resources.pods)).filter(
      (pod) =>
        isToRun(pod) &&
        pod.status?.phase === 'Pending' &&
        pod.spec?.nodeName &&
        msSince(cluster.nowMs, podCondition(pod, 'PodScheduled')?.lastTransitionTime) > graceMs,
    )
    const stuck = (await Promise.all(waiting.map((pod) => stuckOf(cluster, pod)))).flat()
    const workload = await workloadOf(cluster)
    const groupOf = ({ pod, why, isOfNode }: Stuck) => (isOfNode ? (pod.spec?.nodeName ?? '') : `${subjectText(workload(pod))} ${why}`)
    return grouped(stuck, groupOf).map((group) => findingOf(group, subjectText(workload(group[0].pod))))
  },
}

async function stuckOf(cluster: ClusterView, pod: Pod): Promise<readonly Stuck[]> {
  const [last] = await cluster.eventsOf(subjectOf('Pod', pod))
  const { reason, message = '' } = last ?? {}
  return reason === 'FailedCreatePodSandBox' ? [{ pod, message, ...problemOf(message) }] : []
}

/** The texts of containerd and runc, and of the CNI's library. */
function problemOf(message: string): Problem {
  if (/memory limit too low/.test(message))
    return {
      why: 'its memory limit is too low to create the pod sandbox',
      remedy: 'Raise resources.limits.memory. The container runtime itself uses a few MiB.',
    }
  const [, handler] = /no runtime for "([^"]+)" is configured/.exec(message) ?? []
  if (handler)
    return {
      why: `the node's container runtime has no handler ${handler}`,
      remedy: "Install the handler on that node, or correct the pod's runtimeClassName.",
    }
  const [, plugin, error] = /plugin type="([^"]+)"(?: name="[^"]*")? failed \(\w+\): (.+)$/s.exec(message) ?? []
  if (plugin)
    return {
      why: `network plugin ${plugin} failed: ${clipped(error ?? '')}`,
      remedy: 'Find the network add-on pod on that node, and check its status and log: kubectl get pods -A -o wide',
      isOfNode: true,
    }
  const words = message.replace(/^.*(?:create pod sandbox: |unable to start container process: )/s, '')
  return { why: clipped(words), remedy: 'Read the container runtime log on that node: journalctl -u containerd' }
}

function findingOf(group: readonly [Stuck, ...Stuck[]], owner: string): Finding {
  const [{ pod, why, remedy, message, isOfNode }, ...others] = group
  const node = pod.spec?.nodeName ?? ''
  return {
    cause: `${isOfNode ? 'new pods' : owner} cannot start on node ${node}: ${why}`,
    about: group.map((each) => subjectOf('Pod', each.pod)),
    because: [{ kind: 'Node', namespace: '', name: node }],
    evidence: [`${podsText([pod, ...others.map((each) => each.pod)])}: ${clipped(message)}`],
    remedy,
  }
}
