import { expect, it } from 'vitest'
import { localPortsOf } from './network.js'

const ports = localPortsOf({ cluster: 'dev', portBlock: 20_100, listed: [8080] })

it("opens the cluster's own ports and the listed ones", () => {
  expect([8080, 8081, 20_099, 20_100, 20_199, 20_200].filter((port) => ports.isOpen(port))).toEqual([8080, 20_100, 20_199])
})

it('suggests a command that keeps the listed ports', () => {
  expect(ports.howToOpen(9090)).toBe('run "quorate up dev --allow-local-ports 8080,9090"')
})
