import { expect, test } from 'vitest'
import { diagnoseHosts, type FakeMachine } from '../../testdata/fake-view.js'
import { kubeconfigFor, link, manifest, networkedHost } from '../../testdata/networked-hosts.js'
import { components } from '../components.js'
import { componentConfiguration } from '../control-plane/configuration.js'
import { etcdMembers } from '../control-plane/etcd/members.js'
import { kubeletConnection } from '../worker/kubelet-connection.js'
import { hostAddress } from './address.js'

const moved = { '-details address': JSON.stringify([link('eth0', '192.0.2.77'), link('eth1', '198.51.100.2')]), curl: { code: 7 } }
const unit = '/etc/systemd/system/kubelet.service'

function kubeletWith(flags: string, programs: FakeMachine['programs']): FakeMachine {
  const command = `/usr/bin/kubelet --kubeconfig=/etc/kubernetes/kubelet.conf ${flags}`
  const shown = `LoadState=loaded\nFragmentPath=${unit}\nExecStart={ path=/usr/bin/kubelet ; argv[]=${command} ; ignore_errors=no }`
  return { files: { [unit]: `ExecStart=${command}` }, programs: { ...programs, 'show kubelet.service': shown } }
}

test('the new address of a control plane node is the only cause of the outage', async () => {
  const down = ['etcd', 'kube-apiserver'].map((name) => ({ name, isServing: false, message: '' }))
  const hosts = [networkedHost(1, { programs: moved }, { components: down }), networkedHost(2, { programs: { curl: { code: 7 } } })]
  const checks = [components, componentConfiguration, etcdMembers, kubeletConnection, hostAddress]
  const { causes } = await diagnoseHosts(checks, hosts, { lacksKubeconfig: true })
  expect(causes).toMatchObject([{ cause: expect.stringMatching(/^node-1 no longer has the IP address 192.0.2.11, .* now 192.0.2.77$/) }])
  expect(causes[0]?.evidence.join()).toMatch(/listen-client-urls.*kubelet\.conf/)
})

test("a worker's --node-ip is changed to its new address in the same subnet", async () => {
  const { causes } = await diagnoseHosts([hostAddress], [networkedHost(2, kubeletWith('--node-ip=192.0.2.12', moved))])
  expect(causes).toMatchObject([
    {
      cause: expect.stringContaining('--node-ip'),
      commands: [expect.stringContaining('192.0.2.77'), expect.stringContaining('restart kubelet')],
    },
  ])
})

test('an overlay that still uses the old address is reported', async () => {
  const links = [link('eth0', '192.0.2.77'), { ifname: 'flannel.1', linkinfo: { info_data: { local: '192.0.2.12' } } }]
  const { causes } = await diagnoseHosts([hostAddress], [networkedHost(2, { programs: { '-details address': JSON.stringify(links) } })])
  expect(causes).toMatchObject([{ cause: expect.stringContaining('VXLAN interface flannel.1') }])
})

const behindBalancer = {
  ...manifest('kube-apiserver', ['--advertise-address=203.0.113.1']),
  '/etc/kubernetes/kubelet.conf': kubeconfigFor('https://203.0.113.1:6443'),
}

test.each<[string, FakeMachine]>([
  ['a virtual IP or load balancer', { files: behindBalancer, programs: { curl: { code: 7 } } }],
  ['a --node-ip that NAT forwards', kubeletWith('--node-ip=203.0.113.1', { curl: '' })],
  ['the address of a cloud provider', kubeletWith('--node-ip=203.0.113.1 --cloud-provider=external', { curl: { code: 7 } })],
  ['a standby that may bind a floating address', { files: { '/proc/sys/net/ipv4/ip_nonlocal_bind': '1\n' }, programs: moved }],
  ['a typo in one flag', { files: manifest('etcd', ['--listen-client-urls=https://192.0.2.111:2379']) }],
])('%s is not a changed address', async (_, machine) => {
  expect(await diagnoseHosts([hostAddress], [networkedHost(1, machine)])).toMatchObject({ causes: [], notChecked: [] })
})
