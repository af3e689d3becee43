import { expect, it } from 'vitest'
import { serviceTargets } from './service-targets.js'
import { addonCluster } from './testdata/addon-cluster.js'

it.each([
  ['shop.test', 1],
  ['shop.test.', 1],
  ['other.test', 0],
])("checks an externalName in the domain %s only if that is the cluster's", async (domain, count) => {
  const configuration = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'kubeadm-config', namespace: 'kube-system' },
    data: { ClusterConfiguration: 'networking: {dnsDomain: shop.test}' },
  }
  const alias = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'db', namespace: 'default', creationTimestamp: '1969-01-01T00:00:00Z' },
    spec: { type: 'ExternalName', externalName: `missing.data.svc.${domain}` },
  }
  expect(await serviceTargets.run(await addonCluster({ more: [configuration, alias] }))).toHaveLength(count)
})
