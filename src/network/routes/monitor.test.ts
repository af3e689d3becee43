import { expect, it, vi } from 'vitest'
import { monitorRoutes } from './monitor.js'

const address = '2: eth0    inet 192.0.2.5/32 scope global dynamic eth0\\       valid_lft 4sec preferred_lft 4sec'
const peer = address.replace('/32', ' peer 192.0.0.8/32')
const podLink = '7: veth0123abcd@if2: <BROADCAST,MULTICAST> mtu 1500 state DOWN'
const route = 'Deleted 10.244.1.0/24 via 192.0.2.2 dev eth0 proto 81'

it.each([
  ['a renewed address once', [address, address, podLink, address], 1],
  ['two addresses that are renewed in turn once', [address, peer, address, peer, address], 2],
  ['an address that is removed and added again', [address, `Deleted ${address}`, address], 3],
  ['every change of a route', [route, route], 2],
])('reports %s', (_, lines, changes) => {
  const onChange = vi.fn()
  monitorRoutes({ follow: (_program, _argv, onLine) => lines.forEach(onLine) }, 'cni0', onChange, new AbortController().signal)
  expect(onChange).toHaveBeenCalledTimes(changes)
})
