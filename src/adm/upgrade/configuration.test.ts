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
