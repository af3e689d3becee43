import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { kubeadmFacts } from '../adm/testdata/kubeadm-facts.js'
import type { ConfigMap } from '../api/types/core-v1.js'
import { kubernetesVersion } from '../api/version.js'
import { kubeProxyManifests } from './manifests.js'

const options = {
  image: `registry.k8s.io/kube-proxy:${kubernetesVersion}`,
  server: 'https://api.example.internal:6443',
  clusterCidr: '10.244.0.0/16',
}

describe("kube-proxy's objects", () => {
  it("match kubeadm's", () => {
    const theirs = kubeadmFacts('addons')
    for (const ours of kubeProxyManifests({ ...options, toleratesGates: true })) {
      const expected = JSON.stringify(theirs[`${ours.kind}/${ours.metadata.name}`])
        // kubeadm prints this default, but does not send it to the API server.
        .replace(',"readOnly":false', '')
      expect(ours).toMatchObject(JSON.parse(expected))
    }
  })

  it('make kube-proxy check its feature gates by default', () => {
    const env = kubeProxyManifests(options)[5].spec?.template.spec?.containers[0]?.env
    expect(env).toContainEqual({ name: 'QUORATE_CHECK_FEATURE_GATES', value: 'true' })
  })

  it('have the hash that kubeadm v1.36 computed for the same configuration', () => {
    expect(kubeProxyManifests({ ...options, config: { mode: '' } }).find(({ kind }) => kind === 'ConfigMap')?.metadata.annotations).toEqual(
      {
        'kubeadm.kubernetes.io/component-config.hash': 'sha256:d05ac6c4c2f12134207c15c2731a0208c9be6776dd10beb7faf86a0579c1d6c1',
      },
    )
  })

  it("include the caller's configuration fields", () => {
    const map = kubeProxyManifests({ ...options, config: { metricsBindAddress: '0.0.0.0:10249' } }).find(
      ({ kind }) => kind === 'ConfigMap',
    ) as ConfigMap
    expect(parse(map.data?.['config.conf'] ?? '')).toMatchObject({ metricsBindAddress: '0.0.0.0:10249', clusterCIDR: '10.244.0.0/16' })
  })
})
