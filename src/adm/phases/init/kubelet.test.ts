import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { realClock } from '../../../base/real-clock.js'
import { nodeFiles } from '../../machine/node-files.js'
import { manifestDirectory } from '../../manifests/manifests.js'
import { waitForControllers } from './kubelet.js'

/** Waits on a host that has only this component, whose health check returns `status`. */
async function waitWith(name: string, status: number): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'quorate-wait-'))
  const server = createServer((_, response) => response.writeHead(status).end()).listen(0, '127.0.0.1')
  onTestFinished(() => {
    server.close()
    rmSync(root, { recursive: true })
  })
  await once(server, 'listening')
  const livenessProbe = { httpGet: { port: (server.address() as AddressInfo).port } }
  const files = nodeFiles(root)
  files.write(`${manifestDirectory}/${name}.yaml`, JSON.stringify({ spec: { containers: [{ name, livenessProbe }] } }))
  await waitForControllers({ files, clock: realClock() }, '100ms')
}

it.each(['kube-controller-manager', 'kube-scheduler'])('ends only if %s is healthy', async (name) => {
  await expect(waitWith(name, 200)).resolves.toBeUndefined()
  await expect(waitWith(name, 500)).rejects.toThrow(`${name} did not become healthy`)
})
