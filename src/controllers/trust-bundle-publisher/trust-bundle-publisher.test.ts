import { expect, it } from 'vitest'
import { resources } from '../../client/resources.js'
import { createCa } from '../../pki/certificates.js'
import { bundleDigest } from '../../pki/pem.js'
import { runTestControllers } from '../testdata/run.js'
import { trustBundlePublisher } from './trust-bundle-publisher.js'

it('replaces the bundle of an earlier CA, and leaves other bundles alone', async () => {
  const { cert: earlier } = await createCa('earlier', { nowMs: Date.now() })
  const { cert } = await createCa('current', { nowMs: Date.now() })
  const prefix = 'kubernetes.io:kube-apiserver-serving:'
  const run = await runTestControllers({
    controllers: [trustBundlePublisher(cert, bundleDigest(cert))],
    async prepare(client) {
      const bundles = client.resource(resources.clusterTrustBundles)
      await bundles.create({ metadata: { name: 'company' }, spec: { trustBundle: earlier } })
      await bundles.create({
        metadata: { name: `${prefix}old` },
        spec: { signerName: 'kubernetes.io/kube-apiserver-serving', trustBundle: earlier },
      })
    },
  })
  try {
    await run.eventually(async () => {
      const { items } = await run.client.resource(resources.clusterTrustBundles).list()
      expect(items.map(({ metadata, spec }) => [metadata.name, spec.trustBundle])).toEqual([
        ['company', earlier],
        [prefix + bundleDigest(cert).slice(0, 24), cert],
      ])
    })
  } finally {
    await run.stop()
  }
})
