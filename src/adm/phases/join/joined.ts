/** The final message of `join`. Its first lines match kubeadm's, because scripts search for them. */
import type { ClusterConfiguration, JoinConfiguration } from '../../config/types.js'

export function joinedText({ controlPlane }: JoinConfiguration, cluster: ClusterConfiguration | undefined): string {
  if (controlPlane === undefined)
    return `
This node has joined the cluster:
* Certificate signing request was sent to apiserver and a response was received.
* The Kubelet was informed of the new secure connection details.

Run 'kubectl get nodes' on the control-plane to see this node join the cluster.
`
  const member = cluster?.etcd.local ? '* A new etcd member was added to the local/stacked etcd cluster.\n' : ''
  return `
This node has joined the cluster and a new control plane instance was created:
* Certificate signing request was sent to apiserver and approval was received.
* The Kubelet was informed of the new secure connection details.
* Control plane label and taint were applied to the new node.
* The Kubernetes control plane instances scaled up.
${member}
To use the cluster from this node, run the following as a regular user:

  mkdir -p $HOME/.kube
  sudo cp -i /etc/kubernetes/admin.conf $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

Run 'kubectl get nodes' to see this node join the cluster.
`
}
