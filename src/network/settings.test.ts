import { expect, it } from 'vitest'
import type { NetworkHost } from './host/host.js'
import { applySettings } from './settings.js'

const forwarding = 'net/ipv4/ip_forward'
const bridgeSettings = ['net/bridge/bridge-nf-call-iptables', 'net/bridge/bridge-nf-call-ip6tables']

function hostWith(values: Map<string, string>, others: Partial<NetworkHost>): NetworkHost {
  const host: Partial<NetworkHost> = {
    readSetting: async (path) => values.get(path),
    writeSetting: async (path, value) => void values.set(path, value),
    ...others,
  }
  return host as NetworkHost
}

const readOnly = (): Promise<never> => Promise.reject(new Error('read-only file system'))

it('fails if br_netfilter does not load, and still enables forwarding', async () => {
  const values = new Map([[forwarding, '0']])
  const host = hostWith(values, { run: () => Promise.reject(new Error('not found')) })
  await expect(applySettings(host, ['IPv4'])).rejects.toThrow(/NetworkPolicies .*: not found. Run "modprobe br_netfilter"/)
  expect(values.get(forwarding)).toBe('1')
})

it('fails if a sysctl is off and cannot be written', async () => {
  const values = new Map([[forwarding, '0'], ...bridgeSettings.map((path) => [path, '1'] as const)])
  await expect(applySettings(hostWith(values, { writeSetting: readOnly }), ['IPv4'])).rejects.toThrow(
    /^cannot set net.ipv4.ip_forward to 1, .*: read-only file system$/,
  )
})

it('does not write the sysctls that are on after the module has loaded', async () => {
  const values = new Map([[forwarding, '1']])
  const run = async (): Promise<string> => {
    for (const path of bridgeSettings) values.set(path, '1')
    return ''
  }
  await expect(applySettings(hostWith(values, { run, writeSetting: readOnly }), ['IPv4'])).resolves.toBeUndefined()
})
