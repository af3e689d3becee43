import { isReady } from '../../../api/conditions.js'
import { ageMs } from '../../objects/age.js'
import type { Check } from '../../findings/check.js'
import { componentSubject, nodeSubject } from '../../objects/subject.js'
import { components, controlPlaneNodes, installMs, staticPodOn, staticPods } from './components.js'

/** Finds components without a mirror pod. A deleted or unreadable manifest leaves no failing pod for another check to report. */
export const missingComponents: Check = {
  id: 'missing-components',
  area: 'control-plane',
  title: 'control plane nodes with a missing or unreadable static pod manifest',
  explanation: {
    reads: 'Control plane nodes and their mirror pods.',
    manually: 'Check that each control plane node has the same static pods.',
    commands: ['kubectl get pods -n kube-system -l tier=control-plane -o wide'],
  },
  run(cluster) {
    const settled = new Set(cluster.nodes.filter((node) => ageMs(cluster.nowMs, node) > installMs).map(({ metadata }) => metadata.name))
    const nodes = controlPlaneNodes(staticPods(cluster)).filter((node) => settled.has(node))
    return components.flatMap((component) => {
      const instances = staticPods(cluster, component)
      const others = instances.filter(isReady).length
      const without = nodes.filter((node) => !instances.some(({ spec }) => spec?.nodeName === node))
      return without.map((node) => ({
        cause: `Node ${node} is not running ${component}: the manifest is missing or unreadable`,
        about: [staticPodOn(node, component)],
        because: [nodeSubject(node), componentSubject(component, node)],
        evidence: [`kube-system has no static pod ${component}-${node} (ready instances on other nodes: ${others})`],
        remedy: `On ${node}, check /etc/kubernetes/manifests/${component}.yaml. The kubelet's journal has the errors in manifests.`,
        ...(others > 0 ? { isRisk: true as const } : {}),
      }))
    })
  },
}
