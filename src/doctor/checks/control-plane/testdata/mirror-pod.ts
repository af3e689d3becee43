import { kubernetesVersion } from '../../../../api/version.js'
import type { KubeObject } from '../../../../api/object.js'
import type { Pod } from '../../../../api/types/core-v1.js'
import { configMirrorAnnotation } from '../../../../api/well-known.js'
import { podOf } from '../../../testdata/patient.js'

/** Returns the mirror pod of a kubeadm static pod. `annotations` script its simulated behavior. */
export function mirrorPod(component: string, nodeName: string, { annotations = {}, args = [] as readonly string[] } = {}): Pod & KubeObject {
  const { metadata, ...pod } = podOf(`${component}-${nodeName}`, {
    annotations: { ...annotations, [configMirrorAnnotation]: 'hash' },
    labels: { component, tier: 'control-plane' },
    spec: { nodeName, hostNetwork: true, containers: [{ name: component, image: `registry.k8s.io/${component}:${kubernetesVersion}`, command: [component, ...args] }] },
  })
  return { ...pod, metadata: { ...metadata, namespace: 'kube-system' } }
}
