/**
 * The places where a cluster can run. A comment names the source of the statements about each other product. Prices and version
 * numbers are left out, because they go stale.
 */

export interface Platform {
  /** A stable name for scripts. */
  readonly id: string
  readonly name: string
  /** local: on your machine. turnkey: a tool installs the cluster, and you operate it. hosted: a cloud provider runs the control plane. */
  readonly category: 'local' | 'turnkey' | 'hosted'
  readonly strength: string
  readonly drawback: string
}

export const platforms = [
  {
    id: 'quorate-up',
    name: 'quorate up',
    category: 'local',
    strength: 'failover, drills, thousands of nodes; no Docker',
    drawback: 'pods are simulated and serve no traffic',
  },
  {
    id: 'quorate-up-cri',
    name: 'quorate up --runtime cri',
    category: 'local',
    strength: 'real containers without Docker',
    drawback: 'one real node, Linux only',
  },
  {
    id: 'quorate-up-process',
    name: 'quorate up --runtime process',
    category: 'local',
    strength: 'runs your operator or webhook without an image',
    drawback: 'one real node, no isolation',
  },
  {
    id: 'quorate-up-hosts',
    name: 'quorate up --driver docker',
    category: 'local',
    strength: 'real systemd, containerd, init and join; no VMs',
    drawback: 'needs Docker, Podman or root; one shared kernel',
  },
  {
    id: 'quorate-up-upstream',
    name: 'quorate up --distribution upstream',
    category: 'local',
    strength: 'official Kubernetes binaries, also in a lab',
    drawback: 'downloads a release; needs Linux or a lab',
  },
  // kind documentation: home page and README.
  {
    id: 'kind',
    name: 'kind',
    category: 'local',
    strength: 'certified, multi-node, for development and CI',
    drawback: 'needs Docker, Podman or nerdctl',
  },
  // minikube documentation: Get Started and README.
  {
    id: 'minikube',
    name: 'minikube',
    category: 'local',
    strength: 'made for learning and development, has add-ons',
    drawback: 'needs a container or VM manager',
  },
  // K3s documentation: README, Requirements and High Availability Embedded etcd.
  {
    id: 'k3s',
    name: 'k3s',
    category: 'local',
    strength: 'one conformant binary, also for production hosts',
    drawback: 'needs Linux, and you operate it',
  },
  {
    id: 'quorate-vagrant',
    name: 'quorate provider vagrant',
    category: 'turnkey',
    strength: 'VMs for practicing init and join',
    drawback: 'not certified, not tested on real VMs',
  },
  {
    id: 'quorate-ssh',
    name: 'quorate provider ssh',
    category: 'turnkey',
    strength: 'a lab on your hosts with one command',
    drawback: 'young, not certified, for trusted users only',
  },
  // Kubernetes documentation: Kubeadm, and Creating Highly Available Clusters with kubeadm.
  {
    id: 'kubeadm',
    name: 'kubeadm',
    category: 'turnkey',
    strength: 'upstream Kubernetes on your VMs or hardware',
    drawback: 'you provide the hosts and add-ons',
  },
  // Broadcom developer documentation: VKS Cluster Management.
  {
    id: 'vmware',
    name: 'VMware vSphere Kubernetes Service',
    category: 'turnkey',
    strength: 'manages the lifecycle of clusters',
    drawback: 'needs vSphere',
  },
  // OpenShift documentation: Installation overview.
  {
    id: 'openshift',
    name: 'Red Hat OpenShift',
    category: 'turnkey',
    strength: "also installs and updates the hosts' OS",
    drawback: "the control plane needs Red Hat's OS",
  },
  // GKE documentation: GKE cluster architecture and Regional clusters. Amazon EKS User Guide: Amazon EKS architecture.
  // AKS documentation: Configure availability zones.
  {
    id: 'managed',
    name: 'GKE, EKS or AKS',
    category: 'hosted',
    strength: 'Google, AWS or Azure runs the control plane',
    drawback: 'depends on that cloud provider',
  },
] as const satisfies readonly Platform[]

export type PlatformId = (typeof platforms)[number]['id']
