/** Turns a kind configuration into the options of `up`. Every field is honored, reported as ignored, or rejected. */
import { kubernetesVersion } from '../../../api/version.js'
import { checkArgs } from '../../../component-base/components/check-args.js'
import { dnsDomainOf, kubeletArgsOf, type Layout } from '../layout/settings.js'
import { controlPlanesMax } from '../quorum.js'
import { controlPlaneSettings } from './cluster-fields.js'
import { reviewComponentFiles } from './component-files.js'
import { invalidConfig, type KindConfig, type Patched } from './config-file.js'
import { containerdSettings } from './containerd-patches.js'
import { asInKind } from './impacts.js'
import { jsonPatchFields } from './json-patches.js'
import { kubeadmVersionFor } from './kubeadm-documents.js'
import { skippedAddOns } from './kubeadm-fields.js'
import { kubeletSettings } from './kubelet-fields.js'
import { validateKubelets } from './kubelet-validation.js'
import { reviewLabMounts } from './lab-mounts.js'
import { networkingOf, withPatchedSubnets } from './networking.js'
import { nodeSettings } from './node-fields.js'
import { firstImage, kubeadmVersionOfImage, unmetPins } from './node-image.js'
import { mergedFields, type PatchField, patchFields } from './patches.js'
import { reviewAuditLog, reviewProcessMounts } from './process-mounts.js'
import { proxySettings } from './proxy-fields.js'
import { type PlacedNode, withRealNode } from './real-node.js'
import { type IgnoredField, Review, type ReviewOptions } from './review.js'
import { reviewWorkerFields, reviewWorkerResources } from './simulated-workers.js'

export interface KindPlan {
  readonly controlPlanes: number
  readonly workers: number
  readonly apiPort: number | undefined
  readonly layout: Layout
  readonly ignored: readonly IgnoredField[]
  /** The places in the file of the component settings that have an effect. */
  readonly applied: readonly string[]
  /** The sources of mounts that must be created before the nodes start. */
  readonly missingDirectories: readonly string[]
}

interface Nodes {
  readonly controlPlanes: PlacedNode[]
  readonly workers: PlacedNode[]
  /** The patches that apply to the whole cluster. kubeadm takes them from the node that runs `init`. */
  readonly clusterPatches: PatchField[]
}

const clusterKinds = ['ClusterConfiguration', 'KubeletConfiguration', 'KubeProxyConfiguration']

/** Throws QuorateError BadConfig with all errors of the file. */
export async function planKindCluster(
  config: KindConfig,
  runtime: Review['runtime'],
  source: string,
  upstreamVersion?: string,
  options?: ReviewOptions,
): Promise<KindPlan> {
  const pinned = options?.kubeadmVersion ?? kubeadmVersionOfImage(firstImage(config))
  const kubeadmVersion = pinned ?? kubeadmVersionFor(upstreamVersion ?? kubernetesVersion)
  const review = new Review(runtime, upstreamVersion, { ...options, kubeadmVersion, isPinned: pinned !== undefined })
  const containerd = containerdSettings(config, review)
  const { controlPlanes, workers, clusterPatches } = await readNodes(config, review)
  const ofKind = (kind: string): PatchField[] =>
    mergedFields(
      clusterPatches.filter((patch) => patch.kind === kind),
      review,
    )
  const hasRealNode = runtime === 'cri' || runtime === 'process'
  const nodeCount = controlPlanes.length + (hasRealNode ? 1 : workers.length)
  const networking = withPatchedSubnets(config.networking ?? {}, ofKind('ClusterConfiguration'))
  const { apiPort, ...subnets } = networkingOf(networking, nodeCount, review)
  const proxy = proxySettings(ofKind('KubeProxyConfiguration'), networking, review)
  const controlPlane = await controlPlaneSettings(config, ofKind('ClusterConfiguration'), review)
  const settings = {
    ...subnets,
    ...proxy,
    ...containerd,
    ...controlPlane,
    ...kubeletSettings(config, ofKind('KubeletConfiguration'), dnsDomainOf(controlPlane), review),
  }
  await validateKubelets(ofKind('KubeletConfiguration'), review)
  if (runtime === 'sim' && workers.length > 0) reviewWorkerFields(ofKind('KubeletConfiguration'), review)
  if (runtime === 'sim' && review.errors.length === 0) reviewWorkerResources(settings, workers, review)
  if (!review.isUpstream('kube-apiserver')) await reviewComponentFiles(settings, controlPlanes[0]?.settings ?? {}, review)
  if (options?.isNew && review.capabilities.hosts) reviewLabMounts(controlPlanes, workers, review)
  else if (options?.isNew) reviewProcessMounts(controlPlanes, workers, options.hasStackedEtcd === true, review)
  if (options?.isNew && !review.capabilities.hosts) reviewAuditLog(settings, controlPlanes[0]?.settings ?? {}, review)
  const nodes = hasRealNode ? withRealNode(controlPlanes, workers, review) : asListed(controlPlanes, workers)
  if (review.errors.length > 0) throw invalidConfig(source, [...new Set(review.errors)])
  return {
    controlPlanes: controlPlanes.length,
    workers: hasRealNode ? 0 : workers.length,
    apiPort,
    layout: { settings, ...nodes },
    ignored: [...unmetPins(config, ofKind('ClusterConfiguration'), upstreamVersion, options?.versionChosenWith), ...review.ignored],
    applied: [...review.applied],
    missingDirectories: [...review.missingDirectories],
  }
}

/** As in kind, the only node of a cluster has no control plane taint. */
function asListed(controlPlanes: readonly PlacedNode[], workers: readonly PlacedNode[]): Omit<Layout, 'settings'> {
  const isAlone = controlPlanes.length + workers.length === 1
  return {
    controlPlanes: controlPlanes.map(({ settings }) => (isAlone ? { taints: [], ...settings } : settings)),
    workers: workers.map(({ settings }) => settings),
  }
}

async function readNodes(config: KindConfig, review: Review): Promise<Nodes> {
  // As in kind, the cluster's patches come before a node's, and at each level the merge patches come before the JSON patches.
  const fieldsOf = (patched: Patched, prefix: string, earlier: readonly PatchField[]): PatchField[] => {
    const merged = patchFields(patched, prefix, review)
    return [...merged, ...jsonPatchFields(patched, prefix, [...earlier, ...merged], config, review)]
  }
  const shared = fieldsOf(config, '', [])
  const nodes: Nodes = { controlPlanes: [], workers: [], clusterPatches: shared.filter(({ kind }) => clusterKinds.includes(kind)) }
  for (const [index, node] of (config.nodes?.length ? config.nodes : [{}]).entries()) {
    const field = `nodes[${index}]`
    const role = node.role || 'control-plane'
    if (role !== 'control-plane' && role !== 'worker') review.reject(`${field}.role`, 'must be control-plane or worker')
    const isFirst = role === 'control-plane' && nodes.controlPlanes.length === 0
    const ownKind = isFirst ? 'InitConfiguration' : 'JoinConfiguration'
    const own = fieldsOf(node, `${field}.`, shared)
    for (const patch of own.filter(({ kind }) => kind !== ownKind)) {
      if (isFirst && clusterKinds.includes(patch.kind)) nodes.clusterPatches.push(patch)
      else
        review.ignore(patch.field, `kubeadm does not read a ${patch.kind} on this node, which runs ${isFirst ? 'init' : 'join'}`, asInKind)
    }
    const patches = [...shared, ...own].filter(({ kind }) => kind === ownKind)
    if (isFirst) nodes.clusterPatches.push(...skippedAddOns(patches))
    const isSimulated = role === 'worker' && review.runtime === 'sim'
    const settings = await nodeSettings({ node, field, patches, isSimulated }, review)
    if (!isSimulated && settings.labels)
      for (const error of (await checkArgs('kubelet', kubeletArgsOf({ labels: settings.labels }))).errors)
        review.reject(`${field}.labels`, error)
    nodes[role === 'worker' ? 'workers' : 'controlPlanes'].push({ field, settings })
  }
  if (nodes.controlPlanes.length === 0 || nodes.controlPlanes.length > controlPlanesMax)
    review.reject('nodes', `must have between 1 and ${controlPlanesMax} nodes with the role control-plane`)
  return nodes
}
