import { expect, it } from 'vitest'
import type { NodeFiles } from '../machine/node-files.js'
import { withResolvConf } from './resolv-conf.js'

const systemd = { kind: () => 'directory' } as unknown as NodeFiles
const resolved = (service: string) => service === 'systemd-resolved'

it('points the kubelet to the upstream servers of systemd-resolved', () => {
  expect(withResolvConf({ maxPods: 5 }, systemd, resolved)).toEqual({ maxPods: 5, resolvConf: '/run/systemd/resolve/resolv.conf' })
})

it.each(['/etc/other.conf', ''])('keeps the value %j that the user set', (resolvConf) => {
  expect(withResolvConf({ resolvConf }, systemd, resolved)).toEqual({ resolvConf })
})

it('sets nothing while systemd-resolved is inactive', () => {
  expect(withResolvConf({}, systemd, () => false)).toEqual({})
})
