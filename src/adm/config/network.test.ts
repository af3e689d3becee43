import { describe, expect, it } from 'vitest'
import { loadInit, validateAll } from './load.js'
import { migrated } from './print.js'

const facts = { hostname: 'cp-1', address: '192.168.50.11' }
const document = (backend: string) => `apiVersion: quorate.dev/v1alpha1\nkind: NetworkConfiguration\nbackend: ${backend}\n`

describe('NetworkConfiguration', () => {
  it('names the backend, and the flag overrides it', () => {
    const source = { text: document('host-gw'), name: 'kubeadm.yaml' }
    expect(loadInit(source, facts).network.backend).toBe('host-gw')
    expect(loadInit({ ...source, overrides: { network: { backend: 'auto' } } }, facts).network.backend).toBe('auto')
    expect(loadInit({ name: 'flags' }, facts).network.backend).toBeUndefined()
  })

  it('is rejected with an unknown backend', () => {
    const error = 'NetworkConfiguration: backend: Invalid value: "wireguard": must be one of auto, host-gw, vxlan'
    expect(() => loadInit({ text: document('wireguard'), name: 'kubeadm.yaml' }, facts)).toThrow(error)
    expect(() => validateAll(document('wireguard'), 'kubeadm.yaml', facts)).toThrow(error)
  })

  it('disables the built-in network, and then rejects a backend', () => {
    const source = { text: 'apiVersion: quorate.dev/v1alpha1\nkind: NetworkConfiguration\ndisabled: true\n', name: 'kubeadm.yaml' }
    expect(loadInit(source, facts).network.disabled).toBe(true)
    expect(() => loadInit({ ...source, overrides: { network: { backend: 'auto' } } }, facts)).toThrow('built-in pod network is disabled')
  })

  it('survives a migration', () => {
    expect(migrated(document('auto'), 'kubeadm.yaml')).toContain('backend: auto')
  })
})
