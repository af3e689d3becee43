import { expect, test } from 'vitest'
import { hostsFile } from './hosts-file.js'

const ownLine = (spec: object) => {
  const pod = { metadata: { name: 'web-1', namespace: 'shop' }, spec: { containers: [], ...spec } }
  return hostsFile(pod, ['10.0.0.9'], 'cluster.local', '').split('\n').at(-2)
}

test("the hosts file has the pod's name, its FQDN or its hostnameOverride (KEP-4762)", () => {
  expect(ownLine({})).toBe('10.0.0.9\tweb-1')
  expect(ownLine({ hostname: 'db', subdomain: 'data' })).toBe('10.0.0.9\tdb.data.shop.svc.cluster.local\tdb')
  expect(ownLine({ hostnameOverride: 'db.example.com', subdomain: 'data' })).toBe('10.0.0.9\tdb.example.com')
})
