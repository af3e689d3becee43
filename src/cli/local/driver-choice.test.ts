import { afterEach, expect, it, vi } from 'vitest'
import type { LocalCluster } from '../../local/cluster.js'
import { localContext } from './context.js'
import { chooseDriver, labSubnet } from './driver-choice.js'

const progress = { working: () => undefined, done: () => undefined }
const choose = (flags, existing?: Partial<LocalCluster>) => chooseDriver(localContext(), flags, existing as LocalCluster, progress)

afterEach(() => vi.unstubAllEnvs())

it('applies QUORATE_DRIVER only to a new cluster whose flags leave the choice open', async () => {
  vi.stubEnv('QUORATE_DRIVER', 'podman')
  expect(await choose({})).toBe('podman')
  expect(await choose({ driver: 'docker' })).toBe('docker')
  expect(await choose({ runtime: 'sim' })).toBeUndefined()
  expect(await choose({ runtime: 'hosts', hostRoot: '/root' })).toBeUndefined()
  expect(await choose({}, { runtime: 'sim' })).toBeUndefined()
})

it('rejects an unknown QUORATE_DRIVER, and ignores an empty one', async () => {
  vi.stubEnv('QUORATE_DRIVER', 'lxc')
  await expect(choose({})).rejects.toThrow('unknown driver "lxc"')
  vi.stubEnv('QUORATE_DRIVER', '')
  expect(await choose({})).toBeUndefined()
})

it.each([
  [{ driver: 'docker', runtime: 'cri' }, '--driver conflicts with --runtime cri'],
  [{ driver: 'docker', hostRoot: '/root' }, '--host-root does not work'],
  [{ driver: 'namespaces', nodeImage: 'node' }, '--node-image works only'],
  [{ runtime: 'sim', subnet: '10.1.1.0/24' }, '--subnet works only'],
])('rejects %j', async (flags, message) => {
  await expect(choose(flags)).rejects.toThrow(message)
})

it('accepts only a private /24 as the subnet', () => {
  expect(labSubnet('192.168.189.0/24')).toBe('192.168.189.0/24')
  for (const text of ['10.1.0.0/16', '10.1.1.1/24', '127.0.0.0/24', '198.51.100.0/24', '::10.1.1.0/24', ''])
    expect(() => labSubnet(text), text).toThrow('private IPv4')
})
