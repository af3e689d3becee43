import { expect, it } from 'vitest'
import { initDocuments, nodeDocument } from './kubeadm-config.js'
import { forRelease } from './kubeadm-v1beta3.js'

const args = (...flags: string[][]) => flags.map(([name, value]) => ({ name, value }))
const node = { addresses: ['10.89.0.11'], isContainer: true }
const settings = {
  noKubeProxy: true,
  etcdArgs: args(['unsafe-no-fsync', 'true']),
  components: { 'kube-scheduler': { args: args(['feature-gates', 'A=true'], ['feature-gates', 'B=false'], ['v', '2'], ['v', '4']) } },
}
const documents = initDocuments({ portBlock: 20_000, settings }, { documents: [] }, node)

it.each([undefined, 'v1.31.0'])('keeps v1beta4 for the release %s', (version) => {
  expect(forRelease(documents, version)).toBe(documents)
})

it('turns lists of flags into maps, and disabled add-ons into skipped phases', () => {
  const [init, cluster, kubelet] = forRelease(documents, 'v1.30.3')
  const apiVersion = 'kubeadm.k8s.io/v1beta3'
  expect(init).toMatchObject({ apiVersion, skipPhases: ['addon/kube-proxy'] })
  expect(cluster).toMatchObject({
    apiVersion,
    etcd: { local: { extraArgs: { 'unsafe-no-fsync': 'true' } } },
    scheduler: { extraArgs: { 'feature-gates': 'A=true,B=false', v: '4' } },
  })
  expect(cluster).not.toHaveProperty('proxy')
  expect(kubelet).toBe(documents[2])
})

it('converts the document of a node that joins', () => {
  expect(forRelease([nodeDocument('JoinConfiguration', node, {})], 'v1.24.3')).toEqual([
    {
      apiVersion: 'kubeadm.k8s.io/v1beta3',
      kind: 'JoinConfiguration',
      nodeRegistration: { kubeletExtraArgs: { 'node-ip': '10.89.0.11' } },
    },
  ])
})
