import { expect, it } from 'vitest'
import { routeToLoopback } from './simulated-networks.js'

const route = routeToLoopback(['172.18.0.0/16', '10.128.0.0/9'])

it.each(['172.18.0.2', '172.18.255.1', '10.128.4.2', '10.255.0.1'])('routes the simulated address %s to loopback', (host) => {
  expect(route(host)).toBe('127.0.0.1')
})

it.each(['172.19.0.2', '10.127.255.255', '10.96.0.1', '192.0.2.1', 'cp-1', '172.18.example.com', '::1'])('leaves %s unchanged', (host) => {
  expect(route(host)).toBe(host)
})

it('routes only the IPv6 addresses of a simulated network to loopback', () => {
  expect(['fd00:10:244::2', 'fd00:10:245::2'].map(routeToLoopback(['fd00:10:244::/56']))).toEqual(['127.0.0.1', 'fd00:10:245::2'])
})
