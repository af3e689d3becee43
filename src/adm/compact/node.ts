/** The differences between the files of a compact node and those of other nodes. */
import type { Container, PodSpec } from '../../api/types/core-v1.js'
import { runAsAnnotation } from '../../api/well-known.js'
import { compactNodeFlag } from '../../component-base/flags/own-flags.js'
import { serviceV8Environment } from '../../component-base/v8-tuning.js'
import type { StaticPod } from '../../manifests/static-pod.js'
import { hasCompactNodes } from '../config/feature-gates.js'
import type { ClusterConfiguration } from '../config/types.js'
import type { NodeFiles } from '../machine/node-files.js'
import { flagsText, kubeletFlagsPath, kubeletSpec } from '../service/kubelet-service.js'
import { serviceFlags } from '../service/machine-service.js'

const flag = `--${compactNodeFlag.name}`

export function isCompactNode(files: NodeFiles): boolean {
  return serviceFlags(kubeletSpec, files.read(kubeletFlagsPath)).includes(flag)
}

/** Returns the kubelet's environment file. Its variables override those of the unit, which suit a kubelet that runs alone. */
export function compactFlagsText(flags: readonly string[]): string {
  const variables = Object.entries(serviceV8Environment('compactNode')).map(([name, value]) => `${name}="${value}"\n`)
  return [flagsText([flag, ...flags]), ...variables].join('')
}

/** Removes the annotation that selects a container if the cluster has compact nodes. The mounts stay, so it can be added again. */
export function hostedIfCompact(pod: StaticPod, cluster: ClusterConfiguration): StaticPod {
  if (!hasCompactNodes(cluster)) return pod
  const { [runAsAnnotation]: _, ...annotations } = (pod.metadata.annotations ?? {}) as Readonly<Record<string, string>>
  const spec = pod.spec as PodSpec
  return { ...pod, metadata: { ...pod.metadata, annotations }, spec: { ...spec, containers: spec.containers.map(withFewerProbes) } }
}

/** kubeadm probes readiness every second. A hosted component reports its own start, so it needs no such haste. */
function withFewerProbes(container: Container): Container {
  const { readinessProbe } = container
  return readinessProbe ? { ...container, readinessProbe: { ...readinessProbe, periodSeconds: 10, failureThreshold: 2 } } : container
}
