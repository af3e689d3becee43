import type { Node, NodeCondition, Service, ServiceSpec } from '../../../../api/types/core-v1.js'
import type { Ingress, IngressSpec, NetworkPolicy, NetworkPolicySpec, ServiceBackendPort } from '../../../../api/types/networking-v1.js'

/** Selects the pods of `podOf` and `deploymentOf` with the same name. */
export function serviceOf(name: string, spec: ServiceSpec = {}, namespace = 'default'): Service {
  return { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace }, spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec } }
}

export interface IngressParts extends Omit<IngressSpec, 'rules' | 'defaultBackend'> {
  readonly service: string
  readonly port?: ServiceBackendPort
}

export function ingressOf(name: string, { service, port = { number: 80 }, ...spec }: IngressParts): Ingress {
  return {
    apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name, namespace: 'default' },
    spec: { defaultBackend: { service: { name: service, port } }, ...spec },
  }
}

/** Returns a Node that appears to run real containers. Only the test updates its status. */
export function nodeOf(name: string, conditions: NodeCondition[] = [{ type: 'Ready', status: 'True' }]): Node {
  const info = { architecture: '', bootID: '', kernelVersion: '', kubeProxyVersion: '', kubeletVersion: '', machineID: '' }
  return {
    apiVersion: 'v1', kind: 'Node', metadata: { name },
    status: {
      conditions,
      nodeInfo: { ...info, containerRuntimeVersion: 'containerd://2.1.0', operatingSystem: 'linux', osImage: '', systemUUID: '' },
    },
  }
}

export function policyOf(name: string, spec: NetworkPolicySpec): NetworkPolicy {
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name, namespace: 'default' }, spec }
}
