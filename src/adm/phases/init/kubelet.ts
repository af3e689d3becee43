import { localUrl } from '../../kubeconfigs/kubeconfigs.js'
import { resources } from '../../../client/resources.js'
import type { Node, Taint } from '../../../api/types/core-v1.js'
import { scaledDuration } from '../../../base/timeout-scale.js'
import type { Document } from '../../../kubelet/configuration/read.js'
import { kubeletConfiguration, kubeletConfigurationText } from '../../kubelet/config.js'
import { withResolvConf } from '../../kubelet/resolv-conf.js'
import { hasSystemd } from '../../service/choose.js'
import { flagsText, kubeletConfigPath, kubeletFlagsPath } from '../../service/kubelet-service.js'
import type { NodeRegistration } from '../../config/types.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { waitForApi } from '../../machine/wait-for-api.js'
import { waitForComponent } from '../../machine/wait-for-component.js'
import { containerOf, readPod } from '../../manifests/pod-file.js'
import { type AppliedKubelet, appliedKubeletPath, recordKubelet } from '../../manifests/applied.js'
import type { PatchSet } from '../../patches/patches.js'
import type { Phase } from '../phase.js'
import { certificatesOf, type InitContext } from './context.js'
import { compactFlagsText } from '../../compact/node.js'
import { hasCompactNodes } from '../../config/feature-gates.js'

export const kubeletStartPhase: Phase<InitContext> = {
  name: 'kubelet-start',
  description: 'Write kubelet settings and (re)start the kubelet',
  async run(context) {
    const { print, cluster, kubelet, files, init, service, hostname } = context
    print(`[kubelet-start] Writing kubelet environment file with flags to file "${kubeletFlagsPath}"`)
    const flags = kubeletFlags(init.nodeRegistration, hostname)
    files.write(kubeletFlagsPath, hasCompactNodes(cluster) ? compactFlagsText(flags) : flagsText(flags), 0o600)
    print(`[kubelet-start] Writing kubelet configuration to file "${kubeletConfigPath}"`)
    writeKubeletConfiguration(kubeletConfiguration(cluster, kubelet), { files, node: init.nodeRegistration, patches: context.patches })
    print('[kubelet-start] Starting the kubelet')
    await service.start()
  },
}

export interface KubeletHost {
  readonly files: NodeFiles
  readonly node: NodeRegistration
  readonly patches?: PatchSet | undefined
}

/** Returns the versions of the cluster's KubeletConfiguration for one host. */
export function kubeletVersions(shared: Document, host: KubeletHost): AppliedKubelet {
  const { patches } = host
  const generated = withHostSettings(shared, host)
  return {
    shared,
    generated,
    patched: patches?.targets.has('kubeletconfiguration') ? patches.apply('kubeletconfiguration', generated) : undefined,
  }
}

/** Writes the kubelet's file, and records it if it is new. A phase that rewrites it may use settings that the cluster does not store. */
export function writeKubeletConfiguration(shared: Document, host: KubeletHost): void {
  const { files } = host
  const versions = kubeletVersions(shared, host)
  if (!files.exists(appliedKubeletPath) && !files.exists(kubeletConfigPath)) recordKubelet(files, versions)
  files.write(kubeletConfigPath, kubeletConfigurationText(versions.patched ?? versions.generated))
}

/** Adds this host's container runtime, cgroup driver and resolvConf to the cluster's KubeletConfiguration. */
export function withHostSettings(configuration: Document, { files, node }: KubeletHost): Document {
  const cgroupDriver = hasSystemd(files) ? 'systemd' : 'cgroupfs'
  return { ...withResolvConf(configuration, files), cgroupDriver, containerRuntimeEndpoint: node.criSocket }
}

/** Returns the flags that the kubelet needs in addition to its configuration file. */
export function kubeletFlags({ name, kubeletExtraArgs = [], taints }: NodeRegistration, hostname: string): string[] {
  const own = [
    ...(name === hostname.toLowerCase() ? [] : [`--hostname-override=${name}`]),
    ...(taints?.length ? [`--register-with-taints=${taints.map(taintText).join(',')}`] : []),
  ]
  const given = new Set(kubeletExtraArgs.map((arg) => arg.name))
  return [
    ...own.filter((flag) => !given.has(flag.slice(2).split('=')[0] ?? '')),
    ...kubeletExtraArgs.map((arg) => `--${arg.name}=${arg.value}`),
  ]
}

export function taintText({ key, value, effect }: Taint): string {
  return `${key}${value ? `=${value}` : ''}:${effect}`
}

export const waitControlPlanePhase: Phase<InitContext> = {
  name: 'wait-control-plane',
  description: 'Wait for the control plane to start',
  would: () => 'wait for the control plane to become healthy',
  async run(context) {
    const { print, init, service, clock } = context
    const timeout = init.timeouts.controlPlaneComponentHealthCheck
    print(
      `[wait-control-plane] Waiting for the kubelet to boot up the control plane as static Pods. This can take up to ${scaledDuration(timeout)}`,
    )
    const startedAtMs = clock.monotonic()
    await waitForApi({
      // The control plane endpoint could lead to another node's API server.
      url: localUrl(init.localAPIEndpoint),
      caPem: certificatesOf(context).pemOf('ca'),
      timeout,
      clock,
      logs: service.logs,
      // A later phase marks the Node, so the kubelet must have registered it.
      also: async () => (await context.client()).resource<Node>(resources.nodes).get('', init.nodeRegistration.name),
    })
    await waitForControllers(context, timeout)
    print(`[wait-control-plane] The control plane is healthy after ${((clock.monotonic() - startedAtMs) / 1000).toFixed(1)}s`)
  },
}

/** Waits for the controller manager and the scheduler, except for one that has no manifest because its phase was skipped. */
export async function waitForControllers({ files, clock }: Pick<InitContext, 'files' | 'clock'>, timeout: string): Promise<void> {
  for (const name of ['kube-controller-manager', 'kube-scheduler']) {
    const container = containerOf(readPod(files, name))
    if (container) await waitForComponent({ container, probe: container.livenessProbe, timeout, clock })
  }
}
