/**
 * Finds the settings that Quorate's own components would reject or ignore, by running their flag tables and validators. For the stored
 * configuration of a cluster, every finding is only a warning: `join` and `upgrade` must accept whatever the cluster runs with.
 */
import { isAbsolute, resolve } from 'node:path'
import { kubernetesVersion } from '../../api/version.js'
import { useUpstream } from '../../base/use-upstream.js'
import type { Document } from '../../kubelet/configuration/read.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import { nativeImage } from '../../manifests/images.js'
import { kubeletConfiguration } from '../kubelet/config.js'
import { type NodeFiles, nodeFiles } from '../machine/node-files.js'
import { imageOf } from '../manifests/manifests.js'
import { type PatchSet, readPatches } from '../patches/patches.js'
import { withHostSettings } from '../phases/init/kubelet.js'
import { hasSystemd } from '../service/choose.js'
import { defaultCluster, defaultInit, defaultJoin, type MachineFacts } from './defaults.js'
import { badConfig, readDocuments } from './documents.js'
import { etcdArgErrors } from './etcd-args.js'
import { ignoredFieldWarnings } from './ignored-fields.js'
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
export interface Scope {
  /** The only phase that runs. Default: all phases. */
  readonly phase?: string | undefined
  readonly skipPhases: readonly string[]
}

/** Checks the settings of the components in `scope`. Throws QuorateError BadPatch for a patch that cannot be applied. */
export async function reviewComponents(
  settings: ComponentSettings,
  { phase, skipPhases }: Scope,
  findings = new Findings(),
): Promise<Findings> {
  const { init, cluster, kubelet, kubeProxy, patches, files } = settings
  const runs = (path: string) => {
    const covers = (parent: string) => `${path}/`.startsWith(`${parent}/`)
    return phase === undefined ? !skipPhases.some(covers) : covers(phase)
  }
  for (const component of controlPlaneComponents)
    if (runs(`control-plane/${component.replace(/^kube-/, '')}`)) await reviewControlPlane(component, settings, findings)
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
    findings.add('patches', { ignored: [{ setting: 'kubeproxydaemonset', reason: 'compact nodes run kube-proxy as a static pod' }] })
  return findings
}

/** Checks the kubelet flags of a node that joins. Its KubeletConfiguration comes from the cluster. */
export async function reviewJoin({ nodeRegistration }: JoinConfiguration, findings = new Findings()): Promise<Findings> {
  const argv = argvOf(nodeRegistration.kubeletExtraArgs)
  await reviewKubelet({ argv, where: 'JoinConfiguration: nodeRegistration.kubeletExtraArgs' }, findings)
  return findings
}

export interface Validation {
  readonly warnings: readonly string[]
  /** The settings that could not be checked. */
  readonly unchecked: readonly string[]
}

/** Checks a file that `validateAll` has accepted. Throws QuorateError BadConfig with every setting that a component would reject. */
export async function validateComponents(text: string, name: string, facts: MachineFacts, files = nodeFiles()): Promise<Validation> {
  const { kubeadm, ...documents } = readDocuments(text, name)
  const init = defaultInit(kubeadm.InitConfiguration ?? {}, facts)
  const cluster = defaultCluster(kubeadm.ClusterConfiguration ?? {})
  const findings = new Findings()
  const patches = patchesIn(init.patches?.directory, files, findings)
  await reviewComponents({ ...documents, init, cluster, files, patches }, { skipPhases: init.skipPhases ?? [] }, findings)
  if (kubeadm.JoinConfiguration) {
    const join = defaultJoin(kubeadm.JoinConfiguration, facts)
    await reviewJoin(join, findings)
    if (join.patches?.directory)
      findings.unchecked.add("JoinConfiguration: the patches were not checked, because they apply to the cluster's configuration.")
  }
  if (findings.errors.size > 0) throw badConfig(name, [...findings.errors])
  const ignored = Object.entries(kubeadm).flatMap(([kind, document]) => ignoredFieldWarnings(kind as DocumentKind, document))
  const warnings = [...versionWarnings(cluster), ...ignored, ...findings.warnings].filter((line) => !findings.unchecked.has(line))
  return { warnings, unchecked: [...findings.unchecked] }
}

/** Returns a warning if the built-in control plane serves another version than the configuration asks for. */
export function versionWarnings(cluster: ClusterConfiguration): string[] {
  const [release] = cluster.kubernetesVersion.split('+')
  if (release === kubernetesVersion || imageOf(cluster, 'kube-apiserver') !== nativeImage('kube-apiserver')) return []
  return [
    `kubernetesVersion is ${cluster.kubernetesVersion}, but this release of Quorate serves only Kubernetes ${kubernetesVersion}. Remove the setting, or set it to ${kubernetesVersion}. ${useUpstream()}.`,
  ]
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

function reviewEtcd({ etcd }: ClusterConfiguration, findings: Findings): void {
  const { extraArgs = [] } = etcd.local ?? {}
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
  const ignored = [
    ...(cgroupDriver === 'cgroupfs' && hasSystemd(files)
      ? [{ setting: 'cgroupDriver', reason: 'a host with systemd gets the systemd driver. To override it, patch kubeletconfiguration' }]
      : []),
    ...(containerRuntimeEndpoint && socketOf(containerRuntimeEndpoint) !== socketOf(criSocket)
      ? [{ setting: 'containerRuntimeEndpoint', reason: `each node uses its nodeRegistration.criSocket, which is ${criSocket} here` }]
      : []),
  ]
  findings.add('KubeletConfiguration', { ignored })
}
