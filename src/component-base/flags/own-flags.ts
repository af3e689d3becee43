/** The flags that Quorate adds to those of the Kubernetes components. The doctor must know them too, or it would report them as unknown. */
import { permissiveSimulation } from '../../api/simulation.js'
import type { FlagDefinition } from './flags.js'

/** The flag of the kubelet and the fleet. */
export const permissivePodsFlag: FlagDefinition = {
  name: permissiveSimulation,
  type: 'bool',
  section: 'Quorate',
  help: 'Start simulated pods although a Secret, a ConfigMap or one of their keys is missing. Use it only for testing.',
}

/** The flag of the kubelet. */
export const compactNodeFlag: FlagDefinition = {
  name: 'compact-node',
  type: 'bool',
  section: 'Quorate',
  help: "Run as the process of a compact node, which hosts the node's components. init and join set it for the feature gate CompactNodes.",
}

/** The flag of kube-apiserver. */
export const permissiveBackendsFlag: FlagDefinition = {
  ...permissivePodsFlag,
  help: 'Skip webhooks and aggregated APIs whose pods are simulated, unless a server responds in their place. Use it only for testing.',
}

/** The flag of kube-scheduler. */
export const permissiveConfigFlag: FlagDefinition = {
  name: 'permissive-config',
  type: 'bool',
  section: 'Quorate',
  help: 'Start although the file of --config has unknown fields, or fields that the scheduler cannot honor.',
}

/** The largest cluster that Kubernetes supports. */
export const simulatedNodesMax = 5_000

export const apiServerOwnFlags: readonly FlagDefinition[] = [
  { ...permissiveConfigFlag, help: 'Start although --runtime-config has api/all=true, or --endpoint-reconciler-type is unknown.' },
  {
    name: 'enable-resource-metrics',
    type: 'bool',
    section: 'Quorate',
    help: 'Serve the metrics.k8s.io API for kubectl top and autoscaling, unless an APIService registers another server for it.',
  },
  permissiveBackendsFlag,
  {
    name: 'enable-fault-injection',
    type: 'bool',
    section: 'Quorate',
    help: 'Serve the FaultRule resource, which makes requests fail on purpose. It needs a loopback --bind-address.',
  },
  {
    name: 'in-process-controllers',
    type: 'strings',
    section: 'Quorate',
    help: "Controllers to run in the API server's process, as in kube-controller-manager's --controllers. It needs a loopback --bind-address.",
  },
  {
    name: 'simulated-nodes',
    type: 'int',
    default: '0',
    section: 'Quorate',
    help: "Number of nodes to simulate in the API server's process, together with the scheduler. It needs a loopback --bind-address.",
  },
  {
    name: 'allow-local-ports',
    type: 'strings',
    section: 'Quorate',
    help: 'Ports of this machine that the proxy subresources may reach in place of a simulated pod or node. It needs --simulated-nodes.',
  },
]

export const controllerManagerOwnFlags: readonly FlagDefinition[] = [
  {
    name: 'load-balancer-cidr',
    type: 'string',
    section: 'Quorate',
    help: 'Range from which Services of type LoadBalancer get an address. All Services share a range of one address. If not set, they get none.',
  },
]
