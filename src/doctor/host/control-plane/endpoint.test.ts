import { expect, test } from 'vitest'
import { type Snapshot } from '../../snapshot/snapshot.js'
import { diagnoseHosts } from '../../testdata/fake-view.js'
import { apiEndpoint } from './endpoint.js'
import { causesOn, controlPlane } from './testdata/hosts.js'

test.each<[string, readonly string[], string?]>([
  ['one holder', ['eth0', '']],
  ['no holder', ['', ''], 'no host holds the virtual IP among cp-1, cp-2'],
  ['two holders', ['eth0', 'eth0'], '2 hosts hold the virtual IP 10.0.0.100: cp-1, cp-2'],
  ['a handover', ['released', 'eth0']],
  ['BGP', ['lo', 'lo']],
  ['a host that cannot be read', ['', 'unknown']],
])('the interfaces show the state of the virtual IP while the API responds: %s', async (_, interfaces, cause) => {
  const files = { '/etc/kubernetes/admin.conf': 'clusters: [{name: kubernetes, cluster: {server: "https://10.0.0.100:6443"}}]' }
  const hosts = interfaces.map((ifname, at) => {
    const links = ifname === 'unknown' ? { code: 127 } : JSON.stringify(ifname ? [{ ifname, addr_info: [{ local: '10.0.0.100' }] }] : [])
    return controlPlane(at + 1, { files, programs: { '-details address': links, '-json address': ifname === 'released' ? '[]' : links } })
  })
  const { causes } = await diagnoseHosts([apiEndpoint], hosts, { cluster: 'dev', api: {} as Snapshot })
  expect(causes).toMatchObject(cause ? [{ cause: expect.stringContaining(cause) }] : [])
})

test('a stopped load balancer explains an endpoint that does not respond', async () => {
  const files = { '/etc/kubernetes/admin.conf': 'clusters: [{name: kubernetes, cluster: {server: "https://10.0.0.100:8443"}}]' }
  const programs = { 'show haproxy': 'LoadState=loaded\nActiveState=inactive\nSubState=dead' }
  expect(await causesOn(controlPlane(1, { files, programs }))).toMatchObject([{ commands: ['systemctl enable --now haproxy'] }])
})
