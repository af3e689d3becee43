/** The additional flags and volumes of a local cluster's control plane components. */
import { simulatedLoadBalancerCidr } from '../../../api/simulation.js'
import { type ControlPlaneComponentName, controlPlaneComponents } from '../../../manifests/control-plane.js'
import type { ComponentExtras } from '../../../manifests/static-pod.js'
import type { Runtime } from '../../capabilities.js'
import { hasLoopbackRange } from '../../home/loopback.js'
import { firstBlock, blockSize } from '../../home/port-allotment.js'
import type { Arg, ClusterSettings } from './settings.js'

export type ComponentArgs = Partial<Record<ControlPlaneComponentName, readonly Arg[]>>

/**
 * Returns the range of the LoadBalancer addresses. With containers, it is a part of the loopback network that no other cluster has,
 * so that every Service can use its own ports. With local processes, or if this machine lacks that network, they share 127.0.0.1.
 */
export function loadBalancerCidr(runtime: Runtime, portBlock: number): string {
  if (runtime === 'sim') return simulatedLoadBalancerCidr
  return runtime === 'process' || !hasLoopbackRange() ? '127.0.0.1/32' : `127.${100 + (portBlock - firstBlock) / blockSize}.0.0/16`
}

/** Returns the flags that give a cluster resource metrics, LoadBalancer addresses and volumes. */
export function addOnArgs(loadBalancers: string): Required<Omit<ComponentArgs, 'kube-scheduler'>> {
  return {
    'kube-apiserver': [{ name: 'enable-resource-metrics', value: 'true' }],
    'kube-controller-manager': [
      { name: 'load-balancer-cidr', value: loadBalancers },
      { name: 'enable-hostpath-provisioner', value: 'true' },
    ],
  }
}

/** Combines Quorate's flags with the user's, which replace those of the same name. */
export function withGivenArgs(own: readonly Arg[] = [], given: readonly Arg[] = []): Arg[] {
  return [...own.filter(({ name }) => !given.some((arg) => arg.name === name)), ...given]
}

/** Returns the volumes of each component, and its flags together with Quorate's own. */
export function componentExtras(
  own: ComponentArgs,
  { components = {} }: ClusterSettings = {},
): Record<ControlPlaneComponentName, ComponentExtras> {
  const entries = controlPlaneComponents.map((component) => {
    const { args = [], ...others } = components[component] ?? {}
    return [component, { ...others, args: withGivenArgs(own[component], args) }]
  })
  return Object.fromEntries(entries) as Record<ControlPlaneComponentName, ComponentExtras>
}
