import { expect, it, vi } from 'vitest'
import { readUpgradeSettings } from './configuration.js'

it.each(['apply', 'plan'] as const)('reads the version that the section %s asks for', (verb) => {
  const text = JSON.stringify({
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'UpgradeConfiguration',
    [verb]: { kubernetesVersion: 'v1.36.0' },
  })
  const warn = vi.fn()

  expect(readUpgradeSettings(text, 'upgrade.yaml', verb, warn)).toEqual({ kubernetesVersion: 'v1.36.0' })
  expect(warn).not.toHaveBeenCalled()
})

it('reads a ClusterConfiguration and an EndpointConfiguration without an UpgradeConfiguration', () => {
  const text = `{apiVersion: kubeadm.k8s.io/v1beta4, kind: ClusterConfiguration, clusterName: shop}
---
{apiVersion: quorate.dev/v1alpha1, kind: EndpointConfiguration, virtualIP: 192.0.2.5}`
  const warn = vi.fn()

  const { configuration } = readUpgradeSettings(text, 'cluster.yaml', 'apply', warn)

  expect(configuration).toMatchObject({
    source: 'cluster.yaml',
    cluster: expect.objectContaining({ clusterName: 'shop' }),
    endpoint: { virtualIP: '192.0.2.5' },
  })
  expect(warn).not.toHaveBeenCalled()
})

it('rejects a file for another command', () => {
  const text = '{apiVersion: kubeadm.k8s.io/v1beta4, kind: ResetConfiguration}'
  expect(() => readUpgradeSettings(text, 'reset.yaml', 'apply', vi.fn())).toThrow('no UpgradeConfiguration')
})
