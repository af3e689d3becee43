/** A control plane node and a worker with kubeadm's addresses and a VXLAN overlay. They match the nodes of `addonCluster`. */
import type { Host } from '../host/host.js'
import type { VisibleHost } from '../host/per-host.js'
import { type FakeMachine, fakeHost } from './fake-view.js'

export function manifest(name: string, flags: readonly string[], more: object = {}): Record<string, string> {
  const spec = { hostNetwork: true, containers: [{ name, image: name, command: [name, ...flags], ...more }] }
  return { [`/etc/kubernetes/manifests/${name}.yaml`]: JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }) }
}

export const kubeconfigFor = (server: string): string => JSON.stringify({ clusters: [{ name: 'c', cluster: { server } }] })

export const controlPlaneFiles = (address: string): Record<string, string> => ({
  ...manifest('kube-apiserver', [
    `--advertise-address=${address}`,
    '--etcd-servers=https://127.0.0.1:2379',
    '--kubelet-preferred-address-types=InternalIP',
  ]),
  ...manifest(
    'etcd',
    [`--listen-client-urls=https://127.0.0.1:2379,https://${address}:2379`, `--initial-advertise-peer-urls=https://${address}:2380`],
    { livenessProbe: { httpGet: { host: '127.0.0.1', port: 2381 } } },
  ),
})

export const link = (ifname: string, local: string): object => ({ ifname, addr_info: [{ local, prefixlen: 24, scope: 'global' }] })

export function networkedHost(number: 1 | 2, { files, programs }: FakeMachine = {}, more: Partial<Host> = {}): VisibleHost {
  const [address, pods] = [`192.0.2.1${number}`, `10.244.${number - 1}`]
  const routes = [
    { dst: 'default', dev: 'eth0' },
    { dst: '192.0.2.0/24', dev: 'eth0', prefsrc: address },
    { dst: `${pods}.0/24`, dev: 'cni0', prefsrc: `${pods}.1` },
    { dst: `10.244.${2 - number}.0/24`, dev: 'vx0' },
  ]
  const vxlan = { ...link('vx0', `${pods}.0`), linkinfo: { info_kind: 'vxlan', info_data: { port: 8472 } } }
  const machine = {
    files: {
      '/var/lib/kubelet/config.yaml': 'kind: KubeletConfiguration',
      '/etc/kubernetes/kubelet.conf': kubeconfigFor('https://192.0.2.11:6443'),
      '/etc/resolv.conf': 'nameserver 198.51.100.53',
      ...(number === 1 ? controlPlaneFiles(address) : {}),
      ...files,
    },
    programs: {
      '-details address': JSON.stringify([link('lo', '127.0.0.1'), link('eth0', address), link('cni0', `${pods}.1`), vxlan]),
      'ip -json route': JSON.stringify(routes),
      'iptables-save': '',
      ...programs,
    },
  }
  return fakeHost(`node-${number}`, machine, { role: number === 1 ? 'control-plane' : 'worker', ...more })
}
