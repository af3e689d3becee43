/**
 * Distinguishes static pods from pods that were created through the API. Static pods are privileged: they can run in the kubelet's process,
 * are never evicted, and preempt other pods. Any user can set the annotation that marks them, so every pod from the API must pass through
 * `withApiSource` before the kubelet acts on it (upstream: pkg/kubelet/config).
 */
import type { Pod } from '../../api/types/core-v1.js'
import { configSourceAnnotation } from '../../api/well-known.js'

export function isStaticPod({ metadata }: Pod): boolean {
  return (metadata.annotations?.[configSourceAnnotation] ?? 'api') !== 'api'
}

/** Returns a pod from the API without any claim to be a static pod. */
export function withApiSource(pod: Pod): Pod {
  if (!isStaticPod(pod)) return pod
  return { ...pod, metadata: { ...pod.metadata, annotations: { ...pod.metadata.annotations, [configSourceAnnotation]: 'api' } } }
}
