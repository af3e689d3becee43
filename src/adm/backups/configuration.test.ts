import { expect, it } from 'vitest'
import { defaultCluster } from '../config/defaults.js'
import { loadInit } from '../config/load.js'
import { ownerOf } from '../phases/init/context.js'
import { initConfigurationText } from './configuration.js'
import { clusterText, initNode } from './testdata/node.js'

it('adds the names that only the certificate has, and recognizes an IPv6 address in any spelling', async () => {
  const context = await initNode(clusterText('apiServer: { certSANs: ["fd00::1", "fd00::2", api.example, old.example] }'))
  const cluster = defaultCluster({ apiServer: { certSANs: ['FD00:0::1', 'api.example'] } })

  const text = initConfigurationText(context.files, { ...ownerOf(context), cluster }, { cluster, documents: [], uid: '' })

  const { certSANs } = loadInit({ text, name: 'kubeadm.yaml' }, { hostname: 'cp-1', address: '192.0.2.1' }).cluster.apiServer
  expect(certSANs).toEqual(['fd00:0::1', 'api.example', 'old.example', 'fd00::2'])
})
