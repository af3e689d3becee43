import { sh } from '../../../base/shell-word.js'

/**
 * What a kubelet means when it says that it is not ready. The API has one reason for everything (KubeletNotReady), so the stable parts of
 * its message tell the cases apart.
 */
export interface KubeletFault {
  readonly says: RegExp
  /** `nodes`: "Node a", "3 nodes (a, b, c)". */
  cause(nodes: string): string
  remedy(node: string): string
}

/** Of a missing pod network alone the check node-network knows more: the pods that should bring it. */
export const lacksOnlyNetwork = /^container runtime network not ready/

/** The first that fits counts. */
export const kubeletFaults: readonly KubeletFault[] = [
  {
    says: /node is shutting down/,
    cause: (nodes) => `the machine of ${nodes} is shutting down`,
    remedy: () => 'Wait until it is back, or start the machine again.',
  },
  {
    says: /container runtime is down|RuntimeReady=false/,
    cause: (nodes) => `the container runtime of ${nodes} is down`,
    remedy: (node) => sh`On ${node}: systemctl status containerd, journalctl -u containerd; then restart it.`,
  },
  {
    says: /PLEG is not healthy/,
    cause: (nodes) => `the container runtime of ${nodes} answers too slowly (PLEG is not healthy)`,
    remedy: (node) => sh`On ${node}: look for an overloaded disk or CPU, and for hanging containers: crictl ps, journalctl -u containerd.`,
  },
  {
    says: /CSINode is not yet initialized/,
    cause: (nodes) => `the kubelet of ${nodes} cannot register its volume drivers (CSINode)`,
    remedy: (node) => sh`On ${node}: journalctl -u kubelet says what the API server refuses.`,
  },
]

export const otherFault: KubeletFault = {
  says: /^/,
  cause: (nodes) => `the kubelet of ${nodes} says that it is not ready`,
  remedy: (node) => sh`kubectl describe node ${node}; on the machine: journalctl -u kubelet`,
}
