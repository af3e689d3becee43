/**
 * Moves one CoreDNS replica off the first control plane node. `init` starts all replicas there, and their anti-affinity acts only when
 * a pod is scheduled. The coredns-spread-controller does the same for any node, but the leading controller manager may be from a
 * release that lacks it. A worker that joins has no permission to delete pods, so only control plane nodes run this phase.
 */
import { isReady } from '../../../api/conditions.js'
import { ignoreNotFound } from '../../../api/status.js'
import type { Deployment } from '../../../api/types/apps-v1.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { messageOf } from '../../../base/errors.js'
import { poll } from '../../../base/poll.js'
import { warning } from '../../../base/warning.js'
import { resources } from '../../../client/resources.js'
import { kubeadmContinues, phaseLine } from '../../preflight/check.js'
import type { Phase } from '../phase.js'
import type { JoinContext } from './context.js'
import { hasCompactNodes } from '../../config/feature-gates.js'

const waitMs = 30_000
const pollMs = 500
const nextStep = 'When this node is Ready, run "kubectl rollout restart -n kube-system deployment/coredns".'

export const spreadDnsPhase: Phase<JoinContext> = {
  name: 'spread-coredns',
  description: 'Move a CoreDNS replica if all replicas run on one node',
  when: ({ join }) => join.controlPlane !== undefined,
  would: () => 'move a CoreDNS replica if all replicas run on one node',
  async run(context) {
    const cluster = await context.configuration()
    if (cluster.dns.disabled === true) return
    const act = hasCompactNodes(cluster) ? addSecondReplica : spread
    // The node has joined by now, so a failure here must not make the user reset it.
    await act(context).catch((error: unknown) => context.print(crowdedLine(`cannot spread the CoreDNS replicas: ${messageOf(error)}`)))
  },
}

/** A cluster of compact nodes starts with one replica. Its anti-affinity sends the second to a node that accepts pods by then. */
async function addSecondReplica({ admin, clock, join, print }: JoinContext): Promise<void> {
  const client = await admin()
  const deployments = client.resource<Deployment>(resources.deployments)
  const deployment = await ignoreNotFound(deployments.get('kube-system', 'coredns'))
  if (deployment?.spec?.replicas !== 1) return
  const readNode = (): Promise<Node> => client.resource<Node>(resources.nodes).get('', join.nodeRegistration.name)
  // Without an available replica, the cluster may have no pod network yet.
  if (deployment.status?.availableReplicas) await poll({ clock, timeoutMs: waitMs, intervalMs: pollMs }, readNode, acceptsPods)
  await deployments.patch('kube-system', 'coredns', { type: 'merge', body: { spec: { replicas: 2 } } })
  print('[spread-coredns] Scaled CoreDNS to 2 replicas')
}

async function spread({ admin, clock, join, print }: JoinContext): Promise<void> {
  const client = await admin()
  const pods = client.resource<Pod>(resources.pods)
  /** Returns the node that has all replicas if none can move yet. */
  const tryToMove = async (): Promise<string | undefined> => {
    const { items } = await pods.list({ namespace: 'kube-system', labelSelector: 'k8s-app=kube-dns' })
    // Nodes that join at the same time choose the same pod, so they cannot delete all replicas between them.
    const replicas = items
      .filter(({ metadata }) => !metadata.deletionTimestamp && metadata.ownerReferences?.some(({ kind }) => kind === 'ReplicaSet'))
      .toSorted((a, b) => (a.metadata.name ?? '').localeCompare(b.metadata.name ?? ''))
    const [moved, ...kept] = replicas
    const crowded = moved?.spec?.nodeName
    if (!moved || !crowded || kept.length === 0 || kept.some(({ spec }) => spec?.nodeName !== crowded)) return undefined
    if (crowded === join.nodeRegistration.name) return undefined
    const node = await client.resource<Node>(resources.nodes).get('', join.nodeRegistration.name)
    if (acceptsPods(node) && kept.some(isReady)) {
      const { name = '' } = moved.metadata
      await ignoreNotFound(pods.delete('kube-system', name))
      print(`[spread-coredns] All CoreDNS replicas were on node ${crowded}. Deleted pod ${name} so that it is scheduled again`)
      return undefined
    }
    return crowded
  }
  const onlyNode = await poll({ clock, timeoutMs: waitMs, intervalMs: pollMs }, tryToMove, (node) => node === undefined)
  if (onlyNode) print(crowdedLine(`all CoreDNS replicas are on node ${onlyNode}.`))
}

function crowdedLine(problem: string): string {
  return phaseLine('spread-coredns', warning(`${problem}\n\t${nextStep}`, kubeadmContinues))
}

/** The not-ready taint outlasts the condition for a moment, and would send the new pod back to the same node. */
function acceptsPods(node: Node): boolean {
  return isReady(node) && !node.spec?.taints?.some(({ key }) => key.startsWith('node.kubernetes.io/'))
}
