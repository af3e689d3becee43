import { expect, it } from 'vitest'
import { TestCluster } from '../../testdata/cluster.js'
import { node, pod } from '../../testdata/scheduler.js'

const withKey = (keyType: string) =>
  pod('p', { volumes: [{ name: 'v', projected: { sources: [{ podCertificate: { signerName: 'example.com/s', keyType } }] } }] })

it('places a pod with an ML-DSA certificate only on a node that declares the feature', () => {
  const cluster = new TestCluster([node('old')])
  expect(cluster.choose(withKey('ED25519'))).toBe('old')
  expect(cluster.choose(withKey('MLDSA65'))).toContain("didn't match Pod's required features")
  const recent = node('new')
  cluster.cache.setNode({ ...recent, status: { ...recent.status, declaredFeatures: ['PodCertificateMLDSA'] } })
  expect(cluster.choices(withKey('MLDSA65'))).toEqual(['new'])
})
