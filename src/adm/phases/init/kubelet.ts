import { localUrl } from '../../kubeconfigs/kubeconfigs.js'
import { resources } from '../../../client/resources.js'
import { parseYamlFile } from '../../../api/codec/yaml/yaml-file.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { scaledDuration } from '../../../base/timeout-scale.js'
import { kubeletConfiguration, kubeletConfigurationText } from '../../kubelet/config.js'
import { withResolvConf } from '../../kubelet/resolv-conf.js'
import { hasSystemd } from '../../service/choose.js'
import { flagsText, kubeletConfigPath, kubeletFlagsPath } from '../../service/kubelet-service.js'
import type { NodeRegistration } from '../../config/types.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { waitForApi } from '../../machine/wait-for-api.js'
import { waitForComponent } from '../../machine/wait-for-component.js'
import { manifestDirectory } from '../../manifests/manifests.js'
import type { Phase } from '../phase.js'
import { certificatesOf, type InitContext, patched } from './context.js'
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
    const own = withHostSettings(kubeletConfiguration(cluster, kubelet), { files, node: init.nodeRegistration })
    files.write(kubeletConfigPath, kubeletConfigurationText(patched(context, 'kubeletconfiguration', own)))
    print('[kubelet-start] Starting the kubelet')
    await service.start()
  },
}

/** Adds this host's container runtime, cgroup driver and resolvConf to the cluster's KubeletConfiguration. */
export function withHostSettings(
  configuration: Readonly<Record<string, unknown>>,
  { files, node }: { files: NodeFiles; node: NodeRegistration },
): Readonly<Record<string, unknown>> {
  const cgroupDriver = hasSystemd(files) ? 'systemd' : 'cgroupfs'
  return { ...withResolvConf(configuration, files), cgroupDriver, containerRuntimeEndpoint: node.criSocket }
}

/** Returns the flags that the kubelet needs in addition to its configuration file. */
export function kubeletFlags({ name, kubeletExtraArgs = [], taints }: NodeRegistration, hostname: string): string[] {
  const own = [
    ...(name === hostname.toLowerCase() ? [] : [`--hostname-override=${name}`]),
    ...(taints?.length
      ? [`--register-with-taints=${taints.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`).join(',')}`]
      : []),
  ]
  const given = new Set(kubeletExtraArgs.map((arg) => arg.name))
  return [
    ...own.filter((flag) => !given.has(flag.slice(2).split('=')[0] ?? '')),
    ...kubeletExtraArgs.map((arg) => `--${arg.name}=${arg.value}`),
  ]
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
    const path = `${manifestDirectory}/${name}.yaml`
    const text = files.read(path)
    if (text === undefined) continue
    const container = (parseYamlFile(text, path) as Pod | null)?.spec?.containers.find((each) => each.name === name)
    if (container) await waitForComponent({ container, probe: container.livenessProbe, timeout, clock })
  }
}
