/**
 * Reconstructs the static pods that releases up to 0.6.0 generated, because those releases left no record. A flag that was removed from
 * the kubeadm-config ConfigMap before a node's first record looks like a hand edit, and the upgrade keeps and reports it.
 */
import { isDeepStrictEqual } from 'node:util'
import { runAsAnnotation } from '../../api/well-known.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import type { EtcdVersion } from '../../manifests/etcd.js'
import type { StaticPod } from '../../manifests/static-pod.js'
import { defaultCluster } from '../config/defaults.js'
import type { ClusterConfiguration } from '../config/types.js'
import type { NodeFiles } from '../machine/node-files.js'
import { containerOf, readPod } from '../manifests/pod-file.js'

/** The values that earlier releases generated and this one does not. */
const earlierValues: readonly (readonly [pod: string, setting: string, value: unknown])[] = [
  // Only a command with QUORATE_TIMEOUT_SCALE generates this flag.
  ['etcd', '--election-timeout', undefined],
  ['etcd', '--initial-cluster-token', undefined],
  ['etcd', 'livenessProbe.httpGet.path', '/health?serializable=true'],
  ['etcd', 'startupProbe.httpGet.path', '/health'],
  ['etcd', 'startupProbe.httpGet.path', '/readyz'],
  ['quorate-lb', 'startupProbe', undefined],
  ['quorate-lb', 'resources.requests.cpu', '10m'],
  ['quorate-virtual-ip', 'resources.requests.cpu', '10m'],
]

/** The first release ran no component in a container, so its pods lack these settings. */
const containerSetting = /^(securityContext$|volumes\[(ca-file|kubelet-certs)\]|volumeMounts\[.*(\/ca\.crt|\/kubelet\/pki)\])/

/** Returns whether an earlier release wrote this value of a setting. */
export function isEarlierValue(files: NodeFiles, generated: StaticPod): (setting: string, value: unknown) => boolean {
  const { name } = generated.metadata
  const untagged = (image: unknown): string => String(image).replace(/:[^:/]*$/, '')
  // The image of etcd does not name the release.
  const isFirstRelease = containerOf(readPod(files, name === 'etcd' ? 'kube-apiserver' : name))?.image?.includes(':v1.36.0_quorate.0.1.0')
  return (setting, value) => {
    if (earlierValues.some((each) => isDeepStrictEqual(each, [name, setting, value]))) return true
    if (setting === 'image') return untagged(value) === untagged(containerOf(generated)?.image)
    const isForContainers = setting === `metadata.annotations.${runAsAnnotation}` || containerSetting.test(setting)
    return isFirstRelease === true && value === undefined && isForContainers
  }
}

/** Returns the configuration without the settings that an administrator may have changed since the manifests were written. */
export function withoutChoices({ networking, certificatesDir, etcd }: ClusterConfiguration): ClusterConfiguration {
  const plain = etcd.external ? { external: { ...etcd.external, endpoints: [] } } : { local: { dataDir: etcd.local.dataDir } }
  return defaultCluster({ networking, certificatesDir, etcd: plain })
}

/** Returns the version of etcd for which a member's manifest was written. */
export function etcdVersionIn(pod: StaticPod | undefined): EtcdVersion | undefined {
  const [, text] = /^quorate\/etcd-host:(\d+\.\d+\.\d+)$/.exec(containerOf(pod)?.image ?? '') ?? []
  const [major = 0, minor = 0, patch = 0] = text?.split('.').map(Number) ?? []
  return text === undefined ? undefined : { text, major, minor, patch }
}

/** Returns the timeout of `init` or `join`, which all startup probes share, or undefined if an edit has made them differ. */
export function startTimeoutIn(files: NodeFiles): string | undefined {
  const thresholds = new Set(controlPlaneComponents.map((name) => containerOf(readPod(files, name))?.startupProbe?.failureThreshold))
  const [threshold] = thresholds
  return thresholds.size === 1 && threshold !== undefined ? `${threshold * 10}s` : undefined
}
