/** Builds the control plane's static pods with kubeadm's flags, probes and mounts. The caller can override addresses and ports. */
import { currentFlagsAnnotation } from '../api/well-known.js'
import { joinHostPort } from '../base/host-port.js'
import { type ComponentExtras, type HostPath, probes, type StaticPod, staticPod } from './static-pod.js'

export interface ControlPlaneOptions {
  /** The address at which clients and probes reach this node's API server. */
  readonly advertiseAddress: string
  /** Where the API server listens. Default: on every address. */
  readonly bindAddress?: string
  readonly apiServerPort: number
  /** If unset, the component uses its default port and gets no flag. */
  readonly controllerManagerPort?: number
  readonly schedulerPort?: number
  readonly etcd: EtcdAccess
  readonly serviceSubnet: string
  readonly podSubnet?: string
  readonly certificatesDir: string
  readonly clusterName: string
  readonly dnsDomain: string
  readonly image: (component: string) => string
  /** The CA certificate directories that exist on the host. */
  readonly hostAuthorities?: readonly HostPath[]
  readonly startTimeoutMs?: number | undefined
  readonly extras?: Partial<Record<ControlPlaneComponentName, ComponentExtras>>
}

export interface EtcdAccess {
  readonly servers: readonly string[]
  /** If unset, the API server connects to etcd without certificates. */
  readonly tls?: { readonly caFile: string; readonly certFile: string; readonly keyFile: string }
}

export const controlPlaneComponents = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const
export type ControlPlaneComponentName = (typeof controlPlaneComponents)[number]

export function controlPlanePod(name: ControlPlaneComponentName, options: ControlPlaneOptions): StaticPod {
  const builders = { 'kube-apiserver': apiServer, 'kube-controller-manager': controllerManager, 'kube-scheduler': scheduler }
  const pod = builders[name](options)
  const { annotations, ...metadata } = pod.metadata
  return { ...pod, metadata: { annotations: { ...(annotations as object | undefined), [currentFlagsAnnotation]: 'true' }, ...metadata } }
}

function apiServer(options: ControlPlaneOptions): StaticPod {
  const { advertiseAddress: host, apiServerPort: port, bindAddress, etcd, certificatesDir: pki, startTimeoutMs } = options
  const probe = (path: string) => ({ host, path, port: 'probe-port', scheme: 'HTTPS' })
  // The API server rejects the two flags together.
  const hasAuthorizationConfig = options.extras?.['kube-apiserver']?.args?.some(({ name }) => name === 'authorization-config')
  return staticPod({
    name: 'kube-apiserver',
    image: options.image('kube-apiserver'),
    annotations: { 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint': joinHostPort(host, port) },
    flags: {
      'advertise-address': host,
      'allow-privileged': 'true',
      ...(hasAuthorizationConfig ? {} : { 'authorization-mode': 'Node,RBAC' }),
      ...(bindAddress ? { 'bind-address': bindAddress } : {}),
      'client-ca-file': `${pki}/ca.crt`,
      'enable-admission-plugins': 'NodeRestriction',
      'enable-bootstrap-token-auth': 'true',
      ...(etcd.tls?.caFile ? { 'etcd-cafile': etcd.tls.caFile } : {}),
      ...(etcd.tls?.certFile ? { 'etcd-certfile': etcd.tls.certFile, 'etcd-keyfile': etcd.tls.keyFile } : {}),
      'etcd-servers': etcd.servers.join(','),
      'kubelet-client-certificate': `${pki}/apiserver-kubelet-client.crt`,
      'kubelet-client-key': `${pki}/apiserver-kubelet-client.key`,
      'kubelet-preferred-address-types': 'InternalIP,ExternalIP,Hostname',
      'proxy-client-cert-file': `${pki}/front-proxy-client.crt`,
      'proxy-client-key-file': `${pki}/front-proxy-client.key`,
      'requestheader-allowed-names': 'front-proxy-client',
      'requestheader-client-ca-file': `${pki}/front-proxy-ca.crt`,
      'requestheader-extra-headers-prefix': 'X-Remote-Extra-',
      'requestheader-group-headers': 'X-Remote-Group',
      'requestheader-username-headers': 'X-Remote-User',
      'secure-port': String(port),
      'service-account-issuer': `https://kubernetes.default.svc.${options.dnsDomain}`,
      'service-account-key-file': `${pki}/sa.pub`,
      'service-account-signing-key-file': `${pki}/sa.key`,
      'service-cluster-ip-range': options.serviceSubnet,
      'tls-cert-file': `${pki}/apiserver.crt`,
      'tls-private-key-file': `${pki}/apiserver.key`,
    },
    extra: options.extras?.['kube-apiserver'] ?? {},
    probes: probes({ live: probe('/livez'), ready: probe('/readyz'), startup: probe('/livez'), startTimeoutMs }),
    port,
    requests: { cpu: '250m' },
    volumes: sorted([['k8s-certs', pki, 'DirectoryOrCreate'], ...(options.hostAuthorities ?? [])]),
  })
}

function controllerManager(options: ControlPlaneOptions): StaticPod {
  const { certificatesDir: pki, controllerManagerPort: port, podSubnet, startTimeoutMs } = options
  const kubeconfig = '/etc/kubernetes/controller-manager.conf'
  const healthz = { host: probeHost(options.extras?.['kube-controller-manager']), path: '/healthz', port: 'probe-port', scheme: 'HTTPS' }
  return staticPod({
    name: 'kube-controller-manager',
    image: options.image('kube-controller-manager'),
    flags: {
      ...(podSubnet ? { 'allocate-node-cidrs': 'true', 'cluster-cidr': podSubnet } : {}),
      'authentication-kubeconfig': kubeconfig,
      'authorization-kubeconfig': kubeconfig,
      'bind-address': '127.0.0.1',
      'client-ca-file': `${pki}/ca.crt`,
      'cluster-name': options.clusterName,
      'cluster-signing-cert-file': `${pki}/ca.crt`,
      'cluster-signing-key-file': `${pki}/ca.key`,
      controllers: '*,bootstrapsigner,tokencleaner',
      kubeconfig,
      'leader-elect': 'true',
      'requestheader-client-ca-file': `${pki}/front-proxy-ca.crt`,
      'root-ca-file': `${pki}/ca.crt`,
      ...(port ? { 'secure-port': String(port) } : {}),
      'service-account-private-key-file': `${pki}/sa.key`,
      'service-cluster-ip-range': options.serviceSubnet,
      'use-service-account-credentials': 'true',
    },
    extra: options.extras?.['kube-controller-manager'] ?? {},
    probes: probes({ live: healthz, startup: healthz, startTimeoutMs }),
    port: port ?? 10_257,
    requests: { cpu: '200m' },
    volumes: sorted([
      ['k8s-certs', pki, 'DirectoryOrCreate'],
      ['kubeconfig', kubeconfig, 'FileOrCreate'],
      ...(options.hostAuthorities ?? []),
    ]),
  })
}

function scheduler(options: ControlPlaneOptions): StaticPod {
  const { schedulerPort: port, startTimeoutMs } = options
  const kubeconfig = '/etc/kubernetes/scheduler.conf'
  const host = probeHost(options.extras?.['kube-scheduler'])
  const probe = (path: string) => ({ host, path, port: 'probe-port', scheme: 'HTTPS' })
  return staticPod({
    name: 'kube-scheduler',
    image: options.image('kube-scheduler'),
    flags: {
      'authentication-kubeconfig': kubeconfig,
      'authorization-kubeconfig': kubeconfig,
      'bind-address': '127.0.0.1',
      kubeconfig,
      'leader-elect': 'true',
      ...(port ? { 'secure-port': String(port) } : {}),
    },
    extra: options.extras?.['kube-scheduler'] ?? {},
    probes: probes({ live: probe('/livez'), ready: probe('/readyz'), startup: probe('/livez'), startTimeoutMs }),
    port: port ?? 10_259,
    requests: { cpu: '100m' },
    volumes: [['kubeconfig', kubeconfig, 'FileOrCreate']],
  })
}

/** A component that binds one address of the host does not listen on the loopback address. */
function probeHost(extras: ComponentExtras | undefined): string {
  const address = extras?.args?.findLast(({ name }) => name === 'bind-address')?.value
  return !address || ['0.0.0.0', '::'].includes(address) ? '127.0.0.1' : address
}

function sorted(volumes: readonly HostPath[]): HostPath[] {
  return volumes.toSorted(([a], [b]) => (a < b ? -1 : 1))
}
