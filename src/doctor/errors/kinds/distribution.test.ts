import { expect, test } from 'vitest'
import { distributionIn } from './distribution.js'

test.each([
  ['EKS', ['Kubelet version v1.30.0-eks-0a1b2c3']],
  ['EKS', ['node="ip-10-0-0-1.us-east-2.compute.internal"']],
  ['kubeadm', ['node="ip-10-0-0-1.us-east-2.compute.internal"', 'open /etc/kubernetes/kubelet.conf']],
  ['GKE', ['assigned shop/web to gke-shop-pool-1-0a1b']],
  ['AKS', ['Get "https://shop.hcp.westeurope.azmk8s.io:443/"']],
  ['k3s', ['May 01 10:00:00 cp-1 k3s[700]: started']],
  ['RKE2', ['open /run/k3s/containerd/containerd.sock', 'open /var/lib/rancher/rke2/server']],
  ['MicroK8s', ['microk8s.daemon-kubelite[700]: started']],
  ['OpenShift', ['uid=1000650000 gid=0(root)']],
  ['minikube', ['minikube start', 'kubeadm init']],
  [undefined, ['the build takes weeks', 'k3s is one option', 'ip-10-0-0-1 kubelet[700]: started']],
])('%s is the distribution of %j', (expected, lines) => {
  expect(distributionIn(lines)).toBe(expected)
})
