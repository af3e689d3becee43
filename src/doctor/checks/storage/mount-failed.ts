import { isReady } from '../../../api/conditions.js'
import { keyOf } from '../../../api/object.js'
import { controllerOf } from '../../../api/owner.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import type { PersistentVolumeClaim, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { ephemeralClaimName } from '../../../controllers/common/claims-of-pods.js'
import { conditionAgeMs } from '../../objects/age.js'
import type { Advice, Check } from '../../findings/check.js'
import { jsonPatch, lastResort } from '../../objects/kubectl.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { nodeSubject, subjectOf, subjectText } from '../../objects/subject.js'
import { manifestSubjects, statusesOf, type WorkloadOf } from '../../objects/workloads.js'
import { remedyFor } from '../application/logged-kind.js'
import { concluded, type Conclusion, podFindings, type PodProblem, quoted } from '../../findings/conclusion.js'
import { inNamespace, named } from '../../objects/lookups.js'
import { mounts } from './claim-problem.js'

/** Attaching a volume that moves from another node often fails once or twice. */
const graceMs = 60_000

/** The errors of the kubelet and of the mount command that one step fixes. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /bad option; for several filesystems|mount\.<type> helper|unknown filesystem type/,
    'The node lacks the client for that file system. Install it on every node, such as nfs-common, nfs-utils or cifs-utils.',
  ],
  [/access denied by server/, "Export that path to the nodes' addresses on the NFS server, and check the path in the volume."],
  [
    /Failed to resolve server|could not resolve address/,
    "The node mounts the volume, and does not use cluster DNS. Use the server's IP address, or a name that the node resolves.",
  ],
  [/reason given by server: No such file/, 'Create that directory on the NFS server, or correct the path in the volume.'],
  [
    /hostPath type check failed|hostPath \S+ doesn't exist|path "[^"]*" does not exist/,
    'Create that path on the node, or correct the path and type of the volume. On kind and minikube, the node is a container or a VM.',
  ],
  [
    /failed to sync (?:configmap|secret) cache/,
    "The kubelet cannot read from the API server in time. If that lasts, check the node's connection to it, and the load on both.",
  ],
  [
    /timed out waiting for the condition|timeout expired waiting/,
    "The message has no reason, but the kubelet's journal does. Check that the pod lists no PVC as two volumes, and that the storage driver runs on the node.",
  ],
  [/not registered$/, 'This is harmless while a kubelet starts or a pod is deleted. If it lasts, restart the kubelet.'],
]

/** Finds scheduled pods whose volumes cannot be mounted. The missing-config check reports missing ConfigMaps and Secrets. */
export const mountFailed: Check = {
  id: 'mount-failed',
  area: 'storage',
  title: 'pods whose volumes cannot be attached or mounted',
  explanation: {
    reads: 'Pods, their events, PVCs, VolumeAttachments and nodes.',
    manually: 'Read the FailedMount or FailedAttachVolume event, and check to which node the volume is attached.',
    commands: ['kubectl describe pod POD -n NAMESPACE', 'kubectl get volumeattachments'],
  },
  async run(cluster) {
    const waiting = cluster.pods.filter((pod) => isPodActive(pod) && pod.spec?.nodeName && pod.spec.volumes && !isStarted(pod))
    const late = waiting.filter((pod) => conditionAgeMs(cluster.nowMs, pod, 'PodScheduled') > graceMs)
    return podFindings((await Promise.all(late.map((pod) => problemsOf(cluster, pod)))).flat())
  },
}

const isStarted = (pod: Pod): boolean => statusesOf(pod).some(({ state }) => state?.running ?? state?.terminated)

async function problemsOf(cluster: Snapshot, pod: Pod): Promise<readonly PodProblem[]> {
  const events = cluster.eventsOf(subjectOf('Pod', pod)).filter(({ reason }) => reason === 'FailedAttachVolume' || reason === 'FailedMount')
  // Prefer the error that preceded a timeout, because it is more informative.
  const message = (events.find((event) => !event.message?.includes('timed out waiting')) ?? events[0])?.message
  if (!message || /(?:configmap|secret)s? "[^"]+" not found|references non-existent/.test(message)) return []
  const [, one, listed = ''] = /volume "([^"]+)"|unmounted volumes=\[([^\]]*)\]/.exec(message) ?? []
  const failing = one ? [one] : listed.split(/[ ,]+/)
  const [claim] = (pod.spec?.volumes ?? []).flatMap((volume) => {
    const name = volume.ephemeral ? ephemeralClaimName(pod, volume) : volume.persistentVolumeClaim?.claimName
    const found = named(cluster.known.persistentVolumeClaims, name, pod.metadata.namespace)
    return found && (failing.includes(volume.name) || failing.includes(found.spec?.volumeName ?? '')) ? [found] : []
  })
  const symptom = `${cluster.ownerText(pod)} is waiting for ${claim ? `the volume of PVC ${keyOf(claim)}` : 'a volume'}`
  const conclusion = message.includes('Multi-Attach') ? await heldElsewhere(cluster, pod, claim) : conclusionOf(message, pod)
  const because = [...(claim ? [subjectOf('PersistentVolumeClaim', claim)] : []), ...(conclusion.because ?? []), ...manifestSubjects(pod)]
  return [{ ...concluded(symptom, conclusion), pod, key: symptom, because, observed: message }]
}

function conclusionOf(message: string, { metadata, spec }: Pod): Conclusion {
  const [, driver] = /driver name (\S+) not found in the list of registered CSI drivers/.exec(message) ?? []
  if (driver)
    return {
      why: `CSI driver ${driver} is not registered on node ${spec?.nodeName}`,
      remedy: "Check that the driver's pod is running on that node.",
      commands: [sh`kubectl get pods -A --field-selector spec.nodeName=${spec?.nodeName}`],
    }
  // The error follows the volume's name, and ends with its innermost cause.
  const [, reason] = / for volume "[^"]+" : (.+)$/s.exec(message) ?? []
  const remedy =
    remedies.find(([pattern]) => pattern.test(message))?.[1] ?? remedyFor(message) ?? 'Fix that error. Kubernetes retries automatically.'
  return {
    why: `it cannot be ${/[Aa]ttach(?:Volume|er\.Attach)/.test(message) ? 'attached to' : 'mounted on'} node ${spec?.nodeName}`,
    message: quoted(/\bOutput: (.+)/s.exec(message)?.[1]?.replace(/^Running scope as unit.*\n/, '') ?? reason ?? message),
    remedy,
    commands: [sh`kubectl describe pod ${metadata.name} -n ${metadata.namespace}`],
  }
}

/** Names the node that still has a ReadWriteOnce volume. It must release the volume first, which it cannot do while unreachable. */
async function heldElsewhere(cluster: Snapshot, pod: Pod, claim: PersistentVolumeClaim | undefined): Promise<Conclusion> {
  const attachments = await unlessFailed(cluster.list(resources.volumeAttachments))
  const isOther = (node: string | undefined): boolean => node !== undefined && node !== pod.spec?.nodeName
  const attached = attachments?.find(({ spec }) => spec.source.persistentVolumeName === claim?.spec?.volumeName && isOther(spec.nodeName))
  const holder =
    claim && inNamespace(cluster.pods, pod.metadata.namespace).find((each) => isOther(each.spec?.nodeName) && mounts(each, claim))
  const name = attached?.spec.nodeName ?? holder?.spec?.nodeName
  const node = named(cluster.known.nodes, name)
  const because = node && !isReady(node) ? [nodeSubject(name)] : []
  const why = `it is still attached to ${name ? `node ${name}` : 'another node'}`
  if (holder) return { why: `${why} for pod ${keyOf(holder)}`, ...sharingAdvice(pod, holder, cluster.workloadOf), because }
  const remedy =
    'Wait for the volume to detach from the other node, which can take a few minutes. If a pod there still uses it, run one replica with the Recreate strategy, or use a ReadWriteMany volume.'
  return { why, remedy, commands: ['kubectl get volumeattachments'], because }
}

/** Returns the advice for two pods that need one volume. It suggests deleting the holder only if no controller replaces it. */
function sharingAdvice(pod: Pod, holder: Pod, workload: WorkloadOf): Advice {
  const owner = workload(holder)
  const limit = 'The volume attaches to one node at a time.'
  if (owner.kind === 'Pod') return { remedy: `${limit} If the other pod is no longer needed, delete it.`, commands: lastResort(owner) }
  const isSameRevision = controllerOf(pod)?.name === controllerOf(holder)?.name
  if (owner.kind !== 'Deployment' || subjectText(owner) !== subjectText(workload(pod)) || isSameRevision)
    return { remedy: `${limit} Give each pod a PVC of its own, run the pods on one node, or use a ReadWriteMany volume.` }
  return {
    remedy: `${limit} Use the Recreate strategy, which stops the old pod first. The application is then down during each rollout.`,
    commands: [jsonPatch(owner, { op: 'replace', path: '/spec/strategy', value: { type: 'Recreate' } })],
  }
}
