/** Recognizes the server that an error is about by its address and by the path of the request. */
import type { Distribution } from './distribution.js'
import type { LoggedError } from './failure-kind.js'

const apiRequest =
  /\/api\/v1\/(?:namespaces|nodes|pods|services|endpoints|secrets|configmaps)\b|\/apis\/[\w.-]+\/v\d|\/(?:api|apis|version|openapi\/v\d)\?timeout=/
const apiClient =
  /Unable to connect to the server|connection to the server \S+ was refused|Kubernetes cluster unreachable|server API group list/
/** The first address of the Service range in kubeadm, k3s, EKS, AKS, OpenShift, MicroK8s, Kubespray and GKE. */
const apiServiceAddress = /^(?:10\.(?:96|43|100|0|233)\.0\.1|172\.[23]0\.0\.1|10\.152\.183\.1|34\.118\.224\.1|kubernetes\.default\b.*)$/

export const isLoopback = (host: string = ''): boolean => /^(?:localhost|127\.[\d.]+|::1|0\.0\.0\.0)$/.test(host)
export const isIpAddress = (host: string): boolean => /^[\d.]+$|:/.test(host)
export const isPrivateAddress = (host: string): boolean =>
  /^(?:10|192\.168|172\.(?:1[6-9]|2\d|3[01])|100\.(?:6[4-9]|[7-9]\d))\.[\d.]+$|^fd/.test(host)

/** Returns whether only the cluster's DNS can know a name. A name without a dot relies on the search domains of a pod. */
export const isClusterName = (host: string): boolean => /\.svc(?:\.|$)|\.cluster\.local\.?$|^[a-z][\w-]*$/i.test(host)

/** Returns whether the address is that of the Service "kubernetes", through which pods reach the API server. */
export function isApiService({ host = '', port, line }: LoggedError): boolean {
  return (port ?? 443) === 443 && (apiServiceAddress.test(host) || (host.endsWith('.1') && isPrivateAddress(host) && apiRequest.test(line)))
}

export const isApiServer = (error: LoggedError): boolean =>
  error.port === 6443 || isApiService(error) || apiRequest.test(error.line) || apiClient.test(error.line)

export function serverText(error: LoggedError): string {
  const { host, port } = error
  const address = host && port ? `${host.includes(':') ? `[${host}]` : host}:${port}` : (host ?? (port && `port ${port}`))
  if (isApiServer(error)) return address ? `the API server at ${address}` : 'the API server'
  return address || 'a server'
}

const kubeconfigSources: Partial<Record<Distribution, string>> = {
  EKS: 'with "aws eks update-kubeconfig"',
  GKE: 'with "gcloud container clusters get-credentials"',
  AKS: 'with "az aks get-credentials"',
  k3s: 'from /etc/rancher/k3s/k3s.yaml',
  RKE2: 'from /etc/rancher/rke2/rke2.yaml',
  MicroK8s: 'with "microk8s config"',
  minikube: 'with "minikube update-context"',
  OpenShift: 'with "oc login"',
  kubeadm: 'from /etc/kubernetes/admin.conf',
}

/** Returns the sentence on where a user gets a kubeconfig. */
export function newKubeconfig({ distribution }: LoggedError): string {
  const source = (distribution && kubeconfigSources[distribution]) ?? 'from the provider or the installer of the cluster'
  return `Outside the cluster, get a current kubeconfig ${source}.`
}
