/** Recognizes the distribution of Kubernetes that a text comes from, because each has its own commands and paths. */

/**
 * The paths, names and versions that only one distribution has. The first that matches counts: RKE2 contains parts of k3s, and several
 * distributions run kubeadm.
 */
const marks = [
  ['RKE2', /\/rancher\/rke2\b|\brke2(?:-server|-agent|\[\d|\.service)|\+rke2r\d/],
  ['k3s', /\/rancher\/k3s\b|\/run\/k3s\/|\bk3s(?:-agent|-server)?(?:\[\d|\.service)|[+-]k3s\d\b|\bStarting k3s\b|\bk3d-\w/],
  ['MicroK8s', /\/snap\/microk8s\b|\bmicrok8s[. ](?:daemon|kubectl|status|inspect|enable)|microk8s-hostpath/],
  ['k0s', /\/(?:var\/lib|run)\/k0s\b|\bk0s(?:\[\d|controller|worker)|\+k0s\b/],
  ['Talos', /\[talos\]|\btalosctl\b/],
  [
    'OpenShift',
    /\bopenshift(?:\.io\/|-[a-z])|security context constraint|(?:^|[$#] )oc (?:get|logs|describe|adm|apply)\b|\b(?:uid|user)\W{1,14}100\d{3}0000\b/,
  ],
  ['minikube', /\bminikube\b/],
  ['EKS', /\beks\.amazonaws\.com|-eks-[\da-f]{6}|\/etc\/eks\/|\barn:aws:eks:|\beksctl\b|\beks:node-|\bnodeadm\b/],
  ['GKE', /\bgke[-_][a-z\d]+[-_][a-z\d]|-gke\.\d|\bgke\.io\/|cloud\.google\.com\/gke-/],
  ['AKS', /\.azmk8s\.io\b|\baks-[a-z\d]+-\d{8}-|kubernetes\.azure\.com\//],
  [
    'kubeadm',
    /\bkubeadm\b|\/etc\/kubernetes\/(?:(?:admin|(?:bootstrap-)?kubelet)\.conf|pki\/(?:apiserver|etcd))|\/var\/lib\/kubelet\/config\.yaml/,
  ],
  // Other installers on EC2 use these node names too, so the advice for EKS says that it is for EKS.
  ['EKS', /\bip(?:-\d{1,3}){4}\.(?:[a-z\d-]+\.compute|ec2)\.internal\b/],
] as const

export type Distribution = (typeof marks)[number][0]

const lineMax = 2_000

/** Returns the distribution that the lines show, or undefined without evidence. */
export function distributionIn(lines: readonly string[]): Distribution | undefined {
  return marks.find(([, mark]) => lines.some((line) => mark.test(line.slice(0, lineMax))))?.[0]
}
