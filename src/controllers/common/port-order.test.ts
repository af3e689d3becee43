import { expect, it } from 'vitest'
import { orderPorts, orderSlicePorts } from './port-order.js'

const ports = [
  { name: 'z', port: 8080, protocol: 'TCP' as const },
  { name: 'a', port: 9090, protocol: 'TCP' as const },
  { name: 'm', port: 53, protocol: 'UDP' as const },
]
const names = (of: readonly { name?: string }[]) => of.map(({ name }) => name).join('')

it('orders ports as upstream does, differently for Endpoints and EndpointSlices', () => {
  expect(names(orderPorts(ports))).toBe('amz')
  expect(names(orderSlicePorts(ports))).toBe('azm')
})
