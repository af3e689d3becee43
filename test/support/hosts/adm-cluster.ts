/**
 * Creates a cluster with `quorate init` and `quorate join` on the hosts of a fabric, behind an external load balancer (10.89.0.1:6443).
 *
 *     const cluster = await makeCluster(fabric, { controlPlanes: [one, two, three], workers: [four] })
 *     await cluster.kubectl('get', 'nodes')           // through the load balancer; tryKubectl returns the exit code
 *     await cluster.joinControlPlane(five)
 *     await five.powerCut(); await cluster.boot(five) // without systemd, the kubelet does not start automatically
 */
import { copyFileSync } from 'node:fs'
import type { Host } from './host.js'
import type { Fabric } from './hosts.js'
import { quorate } from './control-plane.js'
import type { RunResult } from './shell.js'

export interface AdmCluster {
  /** The administrator's kubeconfig, for use outside the hosts. */
  readonly kubeconfig: string
  kubectl(...args: string[]): Promise<string>
  tryKubectl(...args: string[]): Promise<RunResult>
  joinControlPlane(host: Host): Promise<void>
  joinWorker(host: Host): Promise<void>
  boot(host: Host): Promise<void>
  stop(): void
}

export interface AdmClusterOptions {
  /** The first host runs init, and the others join. All of them are behind the load balancer. */
  readonly controlPlanes: readonly Host[]
  readonly workers?: readonly Host[]
  /** Hosts that may become control planes later. */
  readonly spares?: readonly Host[]
  /** Additional flags for init. */
  readonly flags?: readonly string[]
  /** Additional flags for init and for each join. */
  readonly nodeFlags?: readonly string[]
  /** The quorate command on the hosts. Defaults to this checkout's build. */
  readonly command?: readonly string[]
}

export const endpoint = '10.89.0.1:6443'

export async function makeCluster(fabric: Fabric, options: AdmClusterOptions): Promise<AdmCluster> {
  const { controlPlanes, workers = [], spares = [], flags = [], nodeFlags = [], command = quorate() } = options
  const [first, ...further] = controlPlanes as [Host, ...Host[]]
  const everyone = [...controlPlanes, ...workers, ...spares]
  const run = (host: Host, ...args: string[]) => must(host, [...command, ...args])
  await Promise.all(everyone.map((host) => host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])))
  await run(first, 'init', 'phase', 'certs', 'ca')
  const backends = [...controlPlanes, ...spares].map((host) => `--backends=${host.name}=${host.ip}:6443`)
  const caFile = `${fabric.dir}/ca.crt`
  copyFileSync(first.path('/etc/kubernetes/pki/ca.crt'), caFile)
  const balancer = fabric.spawn(quorate('lb', `--listen=${endpoint}`, ...backends, `--ca-file=${caFile}`))
  const own = (host: Host) => [`--node-name=${host.name}`, `--apiserver-advertise-address=${host.ip}`, ...nodeFlags]
  const network = ['--pod-network-cidr=10.244.0.0/16', `--control-plane-endpoint=${endpoint}`]
  const printed = await run(first, 'init', '--upload-certs', ...network, ...own(first), ...flags)
  const joins = [...printed.matchAll(/quorate (join .+)/g)].map(([, text = '']) => text.trim().split(' '))
  const join = (isControlPlane: boolean) => joins.find((words) => words.includes('--control-plane') === isControlPlane) ?? []
  const kubeconfig = `${fabric.dir}/admin.conf`
  copyFileSync(first.path('/etc/kubernetes/admin.conf'), kubeconfig)
  const cluster: AdmCluster = {
    kubeconfig,
    kubectl: (...args) => fabric.must(['kubectl', `--kubeconfig=${kubeconfig}`, ...args], { timeoutMs: 120_000 }),
    tryKubectl: (...args) => fabric.exec(['kubectl', `--kubeconfig=${kubeconfig}`, ...args], { timeoutMs: 120_000 }),
    joinControlPlane: async (host) => void (await run(host, ...join(true), ...own(host))),
    joinWorker: async (host) => void (await run(host, ...join(false), `--node-name=${host.name}`, ...nodeFlags)),
    boot: async (host) => bootNode(host, command),
    stop: () => void balancer.kill('SIGKILL'),
  }
  for (const host of further) await cluster.joinControlPlane(host)
  for (const host of workers) await cluster.joinWorker(host)
  return cluster
}

/** Runs a command. If it fails, the error includes the kubelet's log. */
async function must(host: Host, argv: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await host.exec(argv, { timeoutMs: 180_000 })
  if (code === 0) return stdout
  const log = (await host.exec(['tail', '-n', '40', '/var/log/kubelet.log'])).stdout
  throw new Error(`${host.name}: quorate ${argv.slice(2).join(' ')}: exit ${code}\n${stdout}\n${stderr}\n${log}`)
}

async function bootNode(host: Host, command: readonly string[]): Promise<void> {
  await host.boot()
  await host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
  const files = ['--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf', '--kubeconfig=/etc/kubernetes/kubelet.conf']
  const supervise = ['supervise', '--pid-file=/run/quorate/kubelet.pid', '--log-file=/var/log/kubelet.log', '--', 'kubelet']
  await host.service({ name: 'boot', argv: [...command, ...supervise, ...files, '--config=/var/lib/kubelet/config.yaml'] }).start()
}
