/** The control plane's components, from the hosts of a local cluster or from the mirror pods of any other. */
import { isReady } from '../../api/conditions.js'
import { restartsOf } from '../../api/pods/pod-state.js'
import type { ComponentView, NodeView } from '../model.js'
import type { ApiCache } from '../observe/api-cache.js'
import type { HostReadings } from '../observe/host-poller.js'
import { podState } from './pods.js'

const statesByPower = { on: 'Unknown', off: 'Off', paused: 'Paused' }

export function hostedComponents({ nodes, components, componentNames, serving, powerOf }: HostReadings): ComponentView[] {
  return nodes
    .filter(({ role }) => role === 'control-plane')
    .flatMap(({ name: node }) => {
      const reported = components.get(node)
      if (!reported) return componentNames.map((name) => ({ name, node, state: statesByPower[powerOf(node)], ready: false, restarts: 0 }))
      // The kubelet's readiness probe needs several failures in a row, so the direct request knows sooner.
      return reported.map((each) => (each.name === 'kube-apiserver' ? { ...each, ready: serving.get(node) === true } : each))
    })
}

export function mirroredComponents(cache: ApiCache, nodes: ReadonlyMap<string, NodeView>): ComponentView[] {
  return ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'].flatMap((name) =>
    cache.staticPods(name).map((pod) => {
      const node = pod.spec?.nodeName ?? ''
      const { isReady: isNodeReady, isSilent } = nodes.get(node) ?? {}
      // A mirror pod keeps its last status when its kubelet stops reporting.
      const isCurrent = isNodeReady !== false && !isSilent
      const state = podState(pod).replace(/^NotReady$/, 'Running')
      return { name, node, state: isCurrent ? state : 'Unknown', ready: isCurrent && isReady(pod), restarts: restartsOf(pod) }
    }),
  )
}
