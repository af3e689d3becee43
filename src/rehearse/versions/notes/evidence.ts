/** The small part of a survey that the upgrade notes need. It outlives the copy, because only the rehearsal selects the nodes. */
import { groupBy } from '../../../api/lists.js'
import { keyOf } from '../../../api/object.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, PodSpec } from '../../../api/types/core-v1.js'
import { objectsOfKind } from '../../../copy/copy.js'
import type { ApiUse, ComponentSettings, KubeletConfigFacts } from '../../../copy/version-facts.js'
import { controlPlaneInstance, type Survey } from '../survey.js'

export interface Evidence {
  /** The version of the control plane. */
  readonly current: string | undefined
  readonly allNodes: readonly Node[]
  readonly mirrorPods: readonly Pod[]
  /** The static pods of the cluster's own etcd. */
  readonly etcdPods: readonly Pod[]
  readonly kubeadm: ComponentSettings | undefined
  /** The components whose flags the source shows. */
  readonly visibleComponents: ReadonlySet<string>
  /** The kubelet's arguments in the annotation of k3s or RKE2, by node. */
  readonly kubeletArguments: ReadonlyMap<string | undefined, ComponentSettings>
  /** By node. kubeadm's shared configuration has the key undefined. */
  readonly kubeletConfigs: ReadonlyMap<string | undefined, readonly KubeletConfigFacts[]>
  /** The stored objects of the APIs that the target does not serve. */
  readonly storedUses: readonly ApiUse[]
  /** Whether `storedUses` is complete, which only a live cluster can show. */
  readonly hasAllStoredUses: boolean
  /** The PVCs whose status has a value that v1.31 renamed. */
  readonly failedResizes: readonly string[]
  readonly usesClaims: boolean
  readonly usesDra: boolean
  readonly usesEnvFiles: boolean
  readonly usesFlexVolumes: boolean
}

export function evidenceOf(survey: Survey): Evidence {
  const { objects, facts, nodes, workloads } = survey
  const pods = objectsOfKind<Pod>(objects, 'v1', 'Pod')
  const claims = objectsOfKind<PersistentVolumeClaim>(objects, 'v1', 'PersistentVolumeClaim')
  const volumes = workloads.flatMap(({ spec }) => spec.volumes ?? [])
  const persistentVolumes = objectsOfKind<PersistentVolume>(objects, 'v1', 'PersistentVolume')
  const hasClaimTemplates = workloads.some(({ object }) => (object.spec as { volumeClaimTemplates?: unknown }).volumeClaimTemplates)
  return {
    current: controlPlaneInstance(survey)?.version,
    allNodes: nodes,
    mirrorPods: pods.filter(isMirrorPod),
    etcdPods: pods.filter(({ metadata, spec }) => metadata.namespace === 'kube-system' && metadata.name === `etcd-${spec?.nodeName}`),
    kubeadm: facts.settings.find(({ component }) => component === 'kubeadm'),
    visibleComponents: new Set(facts.settings.map(({ component }) => component)),
    kubeletArguments: new Map(facts.settings.filter(({ component }) => component === 'kubelet').map((each) => [each.node, each])),
    kubeletConfigs: groupBy(facts.kubeletConfigs, ({ node }) => node),
    storedUses: facts.apiUses.filter(({ evidence }) => evidence === 'export'),
    hasAllStoredUses: !facts.searchedKinds && facts.unread.length === 0,
    failedResizes: claims.filter(hasFailedResize).map(keyOf),
    usesClaims: claims.length > 0 || hasClaimTemplates || volumes.some((volume) => volume.persistentVolumeClaim ?? volume.ephemeral),
    usesDra:
      objects.some(({ apiVersion }) => apiVersion?.startsWith('resource.k8s.io/')) || workloads.some(({ spec }) => spec.resourceClaims),
    usesEnvFiles: workloads.some(({ spec }) => readsEnvFile(spec)),
    usesFlexVolumes: volumes.some(({ flexVolume }) => flexVolume) || persistentVolumes.some(({ spec }) => spec?.flexVolume),
  }
}

function readsEnvFile({ initContainers, containers }: PodSpec): boolean {
  return [...(initContainers ?? []), ...(containers ?? [])].some(({ env }) => env?.some(({ valueFrom }) => valueFrom?.fileKeyRef))
}

function hasFailedResize({ status }: PersistentVolumeClaim): boolean {
  return Object.values(status?.allocatedResourceStatuses ?? {}).some((value) => value.endsWith('ResizeFailed'))
}
