/** Finds the settings that Quorate's own components would reject or ignore, by running their flag tables and validators. */
import { isAbsolute, resolve } from 'node:path'
import { kubernetesVersion, minorVersionOf } from '../../api/version.js'
import { useUpstream } from '../../base/use-upstream.js'
import { type Warning, warning } from '../../base/warning.js'
import { changesResult, type IgnoredSetting } from '../../component-base/ignored/ignored-settings.js'
import type { Document } from '../../kubelet/configuration/read.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import { nativeImage } from '../../manifests/images.js'
import { ipFamilyOf } from '../../api/ip-families.js'
import { kubeletConfiguration } from '../kubelet/config.js'
import { type NodeFiles, nodeFiles } from '../machine/node-files.js'
import { imageOf } from '../manifests/manifests.js'
import { type PatchSet, readPatches } from '../patches/patches.js'
import { withHostSettings } from '../phases/init/kubelet.js'
import { type PhaseChoice, runsPhase } from '../phases/phase.js'
import { hasSystemd } from '../service/choose.js'
import { defaultCluster, defaultInit, defaultJoin, type MachineFacts } from './defaults.js'
import { readDocuments } from './documents.js'
import { etcdArgErrors } from './etcd-args.js'
import { ignoredFieldWarnings, pinnedDns, pinnedEtcd } from './ignored-fields.js'
import { type ControlPlaneSettings, reviewControlPlane } from './review/control-plane.js'
import { Findings } from './review/findings.js'
import { argvOf, reviewKubelet, reviewKubeProxy } from './review/node-components.js'
import type { DocumentKind } from './schemas.js'
import type { ClusterConfiguration, JoinConfiguration } from './types.js'
import { hasCompactNodes } from './feature-gates.js'

/** The parts of a configuration that `init` passes on to components. */
export interface ComponentSettings extends ControlPlaneSettings {
  readonly kubelet?: Document
  readonly kubeProxy?: Document
}

/** Which components a command sets up. */
export interface Scope extends PhaseChoice {
  /** Set if the configuration may be for another host, so that this host's address says nothing. */
  readonly isForAnyHost?: boolean
}

/** Checks the settings of the components in `scope`. Throws QuorateError BadPatch for a patch that cannot be applied. */
export async function reviewComponents(
  settings: ComponentSettings,
  { phase, skipPhases, isForAnyHost }: Scope,
  findings = new Findings(),
): Promise<Findings> {
  const { init, cluster, kubelet, kubeProxy, patches, files } = settings
  const runs = (path: string): boolean => runsPhase(path, { phase, skipPhases })
  for (const component of controlPlaneComponents)
    if (runs(`control-plane/${component.replace(/^kube-/, '')}`)) await reviewControlPlane(component, settings, findings)
  if (runs('control-plane/apiserver')) {
    reviewVersion(cluster, findings)
    if (!isForAnyHost) reviewFamily(settings, findings)
  }
  if (runs('addon/coredns')) findings.add('ClusterConfiguration', { ignored: pinnedDns(cluster) })
  if (runs('etcd/local')) reviewEtcd(cluster, findings)
  if (runs('kubelet-start') || runs('upload-config/kubelet')) {
    const argv = argvOf(init.nodeRegistration.kubeletExtraArgs)
    const isChanged = kubelet !== undefined || argv.length > 0 || patches?.targets.has('kubeletconfiguration')
    const configuration = isChanged
      ? withHostSettings(kubeletConfiguration(cluster, kubelet), { files, node: init.nodeRegistration })
      : undefined
    await reviewKubelet({ configuration, patches, argv, where: 'InitConfiguration: nodeRegistration.kubeletExtraArgs' }, findings)
    reviewHostFields(kubelet ?? {}, init.nodeRegistration.criSocket, files, findings)
  }
  if (kubeProxy && cluster.proxy.disabled !== true && runs('addon/kube-proxy')) reviewKubeProxy(kubeProxy, findings)
  if (hasCompactNodes(cluster) && patches?.targets.has('kubeproxydaemonset'))
    findings.add('patches', {
      ignored: [{ setting: 'kubeproxydaemonset', reason: 'compact nodes run kube-proxy as a static pod', impact: changesResult }],
    })
  return findings
}

/** Checks the kubelet flags of a node that joins. Its KubeletConfiguration comes from the cluster. */
export async function reviewJoin({ nodeRegistration }: JoinConfiguration, findings = new Findings()): Promise<Findings> {
  const argv = argvOf(nodeRegistration.kubeletExtraArgs)
  await reviewKubelet({ argv, where: 'JoinConfiguration: nodeRegistration.kubeletExtraArgs' }, findings)
  return findings
}

export interface Validation {
  readonly warnings: readonly Warning[]
  /** The settings that could not be checked. */
  readonly unchecked: readonly Warning[]
}

/** Checks a file that `validateAll` has accepted. Throws QuorateError BadConfig with every setting that a component would not honor. */
export async function validateComponents(text: string, name: string, facts: MachineFacts, files = nodeFiles()): Promise<Validation> {
  const { kubeadm, ...documents } = readDocuments(text, name)
  const init = defaultInit(kubeadm.InitConfiguration ?? {}, facts)
  const cluster = defaultCluster(kubeadm.ClusterConfiguration ?? {})
  const findings = new Findings()
  const patches = patchesIn(init.patches?.directory, files, findings)
  await reviewComponents(
    { ...documents, init, cluster, files, patches },
    { skipPhases: init.skipPhases ?? [], isForAnyHost: true },
    findings,
  )
  const join = kubeadm.JoinConfiguration && defaultJoin(kubeadm.JoinConfiguration, facts)
  if (join) {
    await reviewJoin(join, findings)
    if (join.patches?.directory)
      findings.unchecked.add("JoinConfiguration: the patches were not checked, because they apply to the cluster's configuration.")
  }
  const accepted = findings.acceptGiven(
    name,
    [init, join].flatMap((each) => each?.nodeRegistration.ignorePreflightErrors ?? []),
  )
  const ignored = Object.entries(kubeadm).flatMap(([kind, document]) => ignoredFieldWarnings(kind as DocumentKind, document))
  const warnings = [...ignored, ...accepted].filter((line) => !findings.unchecked.has(line))
  return { warnings, unchecked: [...findings.unchecked].map((line) => warning(line, { sameAs: 'kubeadm' })) }
}

function reviewVersion(cluster: ClusterConfiguration, findings: Findings): void {
  const [release = ''] = cluster.kubernetesVersion.split('+')
  // A version without a patch number pins only the minor version.
  const isServed = `${kubernetesVersion}.`.startsWith(`${release}.`)
  if (isServed || imageOf(cluster, 'kube-apiserver') !== nativeImage('kube-apiserver')) return
  const text = `kubernetesVersion is ${cluster.kubernetesVersion}, but this release of Quorate serves only Kubernetes ${kubernetesVersion}. Remove the setting, or set it to ${kubernetesVersion}. ${useUpstream()}.`
  if (minorVersionOf(release) !== minorVersionOf(kubernetesVersion)) findings.errors.add(text)
  else findings.unhonored.add(text)
}

/** Kubernetes' API server does not start with such addresses, unless another program maintains its endpoints. */
function reviewFamily({ init, cluster }: ComponentSettings, { errors }: Findings): void {
  const { advertiseAddress } = init.localAPIEndpoint
  const family = ipFamilyOf(cluster.networking.serviceSubnet.split(',')[0] ?? '')
  if (ipFamilyOf(advertiseAddress) === family || argvOf(cluster.apiServer.extraArgs).includes('--endpoint-reconciler-type=none')) return
  errors.add(
    `pods would not reach the API server, because the first Service CIDR is ${family} and the advertise address ${advertiseAddress} is not. ` +
      'Change --apiserver-advertise-address or --service-cidr.',
  )
}

function patchesIn(directory: string | undefined, files: NodeFiles, { unchecked }: Findings): PatchSet | undefined {
  if (!directory) return undefined
  // On Windows, `resolve` would add a drive to the host's absolute path.
  const path = isAbsolute(directory) ? directory : resolve(directory)
  if (!files.exists(path)) {
    unchecked.add(`InitConfiguration: the patches were not checked, because ${directory} does not exist on this host.`)
    return undefined
  }
  const patches = readPatches(files, path)
  for (const target of ['etcd', 'corednsdeployment', 'kubeproxydaemonset'] as const)
    if (patches.targets.has(target)) unchecked.add(`InitConfiguration: the patches of ${target} were not checked, except for their syntax.`)
  return patches
}

function reviewEtcd(cluster: ClusterConfiguration, findings: Findings): void {
  findings.add('ClusterConfiguration', { ignored: pinnedEtcd(cluster) })
  const { extraArgs = [] } = cluster.etcd.local ?? {}
  if (extraArgs.length === 0) return
  const where = 'ClusterConfiguration: etcd.local.extraArgs'
  const errors = etcdArgErrors(extraArgs)
  if (errors) findings.add(where, { errors })
  findings.unchecked.add(
    errors
      ? `${where}: the values were not checked, except for their types.`
      : 'etcd.local.extraArgs was not checked, because etcd cannot be run on this host. Validate the file on a host with etcd.',
  )
}

/** Each node replaces these fields of the cluster's KubeletConfiguration with its own values. */
function reviewHostFields(
  { cgroupDriver, containerRuntimeEndpoint }: Document,
  criSocket: string,
  files: NodeFiles,
  findings: Findings,
): void {
  const socketOf = (endpoint: unknown): string => String(endpoint).replace('/var/run/', '/run/')
  const ignored: IgnoredSetting[] = []
  if (cgroupDriver === 'cgroupfs' && hasSystemd(files))
    ignored.push({
      setting: 'cgroupDriver',
      reason: 'a host with systemd gets the systemd driver. To override it, patch kubeletconfiguration',
      impact: { changesNoResult: "as in Kubernetes, the container runtime's driver takes precedence" },
    })
  if (containerRuntimeEndpoint && socketOf(containerRuntimeEndpoint) !== socketOf(criSocket))
    ignored.push({
      setting: 'containerRuntimeEndpoint',
      reason: `each node uses its nodeRegistration.criSocket, which is ${criSocket} here`,
      impact: { sameAs: 'kubeadm' },
    })
  findings.add('KubeletConfiguration', { ignored })
}
