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
    cause: (nodes) => `a shutdown is in progress on ${nodes}`,
    remedy: () => 'Wait for the host to restart, or power it on again.',
  },
  {
    says: /container runtime is down|RuntimeReady=false/,
    cause: (nodes) => `the container runtime on ${nodes} is down`,
    remedy: (node) =>
      sh`On ${node}, find out why containerd is down, then restart it: systemctl status containerd; journalctl -u containerd`,
  },
  {
    says: /PLEG is not healthy/,
    cause: (nodes) => `the container runtime on ${nodes} is responding too slowly (PLEG is not healthy)`,
    remedy: (node) => sh`On ${node}, check for an overloaded disk or CPU and for hung containers: crictl ps; journalctl -u containerd`,
  },
  {
    says: /CSINode is not yet initialized/,
    cause: (nodes) => `the kubelet on ${nodes} cannot register its volume drivers (CSINode)`,
    remedy: (node) => sh`On ${node}, check the kubelet log for requests that the API server rejected: journalctl -u kubelet`,
  },
]

export const otherFault: KubeletFault = {
  says: /^/,
  cause: (nodes) => `the kubelet on ${nodes} reports that it is not ready`,
  remedy: (node) =>
    sh`Check the node's conditions, then read the kubelet log on its host: kubectl describe node ${node}; journalctl -u kubelet`,
}
