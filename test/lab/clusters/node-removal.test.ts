/** `node remove` in a lab whose record knows nothing, because the user has set up the hosts. */
import { expect, it, vi } from 'vitest'
import { scaled } from '../../../src/base/timeout-scale.js'
import { clusterForTest } from '../../support/cluster-for-test.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'systemctl', 'curl')
const soon = { timeout: scaled(60_000), interval: 1_000 }
const init = 'quorate init --pod-network-cidr 10.244.0.0/16 --feature-gates CompactNodes=true'

it.skipIf(why !== undefined)(`asks etcd before it removes a host (skipped: ${why ?? 'no'})`, { timeout: 1_200_000 }, async () => {
  const lab = clusterForTest('removal')
  const on = (node: string, script: string) => lab.quorate('ssh', node, '--', script)
  const remove = (node: string) => lab.quorate('node', 'remove', node)
  const kubectl = (args: string) => on('cp-1', `kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`)
  const members = async () => JSON.parse(await on('cp-1', 'quorate etcd members -o json')).map(({ name }) => name)

  await lab.quorate('up', lab.name, '--driver=namespaces', '--offline', '--api-port=0', '--no-init', '--control-planes=3', '--workers=2')
  await lab.quorate('kill', 'worker-2')
  await remove('worker-2')
  await on('cp-1', `${init} --virtual-ip 10.89.0.5`)
  await expect(remove('cp-1')).rejects.toThrow('it has the only voting etcd member')

  const key = '$(quorate init phase upload-certs --upload-certs | tail -n 1)'
  const join = (await on('cp-1', `quorate token create --print-join-command --certificate-key ${key}`)).trim()
  await on('cp-2', join)
  await on('worker-1', `${join} --node-name renamed`)
  await on('cp-3', init)
  await remove('cp-3')
  expect(await members()).toEqual(['cp-1', 'cp-2', 'renamed'])

  await lab.quorate('partition', 'worker-1')
  await expect(remove('cp-2')).rejects.toThrow('Unhealthy members: worker-1')
  await remove('worker-1')
  expect(await members()).toEqual(['cp-1', 'cp-2'])

  await lab.quorate('kill', 'cp-2')
  await expect(remove('cp-2')).rejects.toThrow('it may hold an etcd member: cp-2 is off')
  await lab.quorate('start', 'cp-2')
  await vi.waitFor(() => on('cp-1', 'quorate etcd health'), soon)
  await remove('cp-2')
  expect(await members()).toEqual(['cp-1'])
  await vi.waitFor(() => kubectl('label namespace default checked=yes --overwrite'), soon)
  expect(await kubectl('get node cp-2 --ignore-not-found')).toBe('')
})

it.skipIf(why !== undefined)(`revokes the tokens of a removed compact node (skipped: ${why ?? 'no'})`, { timeout: 600_000 }, async () => {
  const lab = clusterForTest('tokens')
  const on = (node: string, script: string) => lab.quorate('ssh', node, '--', script)
  const tokensOf = (node: string) =>
    Promise.all(['kube-proxy', 'quorate-network'].map(async (addon) => (await on(node, `cat /var/lib/quorate/${addon}/token`)).trim()))
  const statusWith = async (token: string) =>
    (
      await on('cp-1', `curl -sk -o /dev/null -w '%{http_code}' -H 'Authorization: Bearer ${token}' https://localhost:6443/api/v1/nodes`)
    ).trim()
  const statusesWith = (tokens: readonly string[]) => Promise.all(tokens.map(statusWith))
  const flags = ['--driver=namespaces', '--offline', '--api-port=0', '--control-plane=compact', '--control-planes=1', '--workers=1']
  await lab.quorate('up', lab.name, ...flags)
  const tokens = await tokensOf('worker-1')
  expect(await statusesWith(tokens)).toEqual(['200', '200'])

  await lab.quorate('node', 'remove', 'worker-1')

  await vi.waitFor(async () => expect(await statusesWith(tokens)).toEqual(['401', '401']), soon)
  expect(await statusesWith(await tokensOf('cp-1'))).toEqual(['200', '200'])
})
