/**
 * A minimal control plane on a namespace host, for tests of nodes. Clients use tokens, and kubelets accept any request. For a realistic
 * cluster, use adm-cluster.ts.
 *
 *     const cluster = await startControlPlane(host)
 *     await startKubelet(cluster, other, ['--cluster-dns=10.96.0.10'])   // also works on the control plane's host
 *     await cluster.kubectl(['get', 'nodes'])                            // runs on the control plane's host
 */
import { join } from 'node:path'
import { smallEnvironment } from '../../../src/component-base/small-memory.js'
import { command } from '../cluster.js'
import type { Host } from './host.js'
import type { Service } from './service.js'
import { type RunOptions, type RunResult, until } from './shell.js'

export interface ControlPlane {
  readonly host: Host
  kubectl(args: readonly string[], stdin?: string): Promise<string>
  tryKubectl(args: readonly string[], options?: RunOptions): Promise<RunResult>
}

/** The directory that a fabric must bind so that its hosts can run Quorate. */
export const packageDir = join(command, '../..')

export function quorate(...args: string[]): string[] {
  return [process.execPath, command, ...args]
}

export function kubeconfig(server: string, token: string): string {
  return `apiVersion: v1
kind: Config
clusters: [{name: c, cluster: {server: 'https://${server}:6443', insecure-skip-tls-verify: true}}]
users: [{name: u, user: {token: '${token}'}}]
contexts: [{name: x, context: {cluster: c, user: u}}]
current-context: x
`
}

const adminConfig = '/etc/kubernetes/admin.conf'

export interface ControlPlaneOptions {
  /** Names of the hosts that will join. */
  readonly nodes: readonly string[]
  /** More flags of kube-controller-manager. */
  readonly controllerManager?: readonly string[]
}

export async function startControlPlane(host: Host, { nodes, controllerManager = [] }: ControlPlaneOptions): Promise<ControlPlane> {
  const users = nodes.map((name) => `node-${name},system:node:${name},${name},"system:nodes"`)
  host.write('/etc/kubernetes/tokens.csv', `${['admin,admin,1,"system:masters"', ...users].join('\n')}\n`)
  host.write(adminConfig, kubeconfig(host.ip, 'admin'))
  const etcd = quorate('etcd', '--data-dir=/var/lib/etcd', '--listen-client-urls=unix:///run/etcd.sock')
  await host.service({ name: 'etcd', argv: etcd }).start()
  const flags = ['--etcd-servers=unix:///run/etcd.sock', '--token-auth-file=/etc/kubernetes/tokens.csv', '--authorization-mode=Node,RBAC']
  const network = ['--service-cluster-ip-range=10.96.0.0/12', `--advertise-address=${host.ip}`]
  const ready = async () => (await host.exec(['kubectl', `--kubeconfig=${adminConfig}`, 'get', '--raw', '/readyz'])).code === 0
  await host.service({ name: 'kube-apiserver', argv: quorate('kube-apiserver', ...flags, ...network, '--allow-privileged'), ready }).start()
  const managers = { 'kube-controller-manager': controllerManager, 'kube-scheduler': [] }
  for (const [name, more] of Object.entries(managers))
    await host.service({ name, argv: quorate(name, `--kubeconfig=${adminConfig}`, '--leader-elect=false', ...more) }).start()
  const tryKubectl = (args: readonly string[], options: RunOptions = {}) =>
    host.exec(['kubectl', `--kubeconfig=${adminConfig}`, ...args], options)
  return {
    host,
    tryKubectl,
    async kubectl(args, stdin) {
      const { code, stdout, stderr } = await tryKubectl(args, stdin === undefined ? {} : { stdin })
      if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`)
      return stdout
    },
  }
}

/** Starts the kubelet of a host and waits until it has registered. */
export async function startKubelet(cluster: ControlPlane, host: Host, more: readonly string[] = []): Promise<Service> {
  host.write('/etc/kubernetes/kubelet.conf', kubeconfig(cluster.host.ip, `node-${host.name}`))
  const flags = [
    '--kubeconfig=/etc/kubernetes/kubelet.conf',
    '--container-runtime-endpoint=unix:///run/containerd/containerd.sock',
    '--anonymous-auth=true',
    '--authorization-mode=AlwaysAllow',
    '--pod-manifest-path=/etc/kubernetes/manifests',
    ...more,
  ]
  // Use the same environment as the kubelet's systemd unit.
  const kubelet = host.service({ name: 'kubelet', argv: quorate('kubelet', ...flags), env: smallEnvironment() })
  await kubelet.start()
  const isRegistered = async () => (await cluster.tryKubectl(['get', 'node', host.name])).code === 0
  await until(`${host.name} to register`, isRegistered, () => kubelet.log().slice(-2000))
  return kubelet
}
