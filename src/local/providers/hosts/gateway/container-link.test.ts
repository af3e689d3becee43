import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { ComponentDeps } from '../../../../base/component.js'
import { silentLogger } from '../../../../base/logger.js'
import { freePort } from '../../../../base/testdata/free-ports.js'
import { thisPlatform } from '../../../home/platform.js'
import { serveConnections } from '../../../relay.js'
import { type ContainerLink, sockets } from './config.js'
import { containerStarter, linkToContainer } from './container-link.js'
import { demultiplex } from './multiplex.js'

it("relays the API's port through the engine's command, which a readiness check does not start", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'link-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const addressOf = (name: string): string => thisPlatform().socketAddress(join(directory, name))
  const script = 'process.stdin.pipe(require("net").connect(process.argv[1])).pipe(process.stdout)'
  const api = { port: await freePort(), gateway: '192.0.2.2' }
  const link: ContainerLink = {
    kind: 'container',
    inboundCommand: [process.execPath, '-e', script, addressOf('in')],
    outboundCommand: [],
    api,
  }
  let commands = 0
  const relays = [
    // This tunnel connects to nothing, and returns the request as its data.
    await serveConnections({ path: addressOf('echo') }, (socket) =>
      socket.once('data', (data) => socket.end(`HTTP/1.1 200 OK\r\n\r\n${data}`)),
    ),
    await serveConnections({ path: addressOf('in') }, (socket) => {
      commands++
      demultiplex(socket, new Map([[sockets.tunnel, addressOf('echo')]]))
    }),
    await linkToContainer(link, { logger: silentLogger } as ComponentDeps, [], addressOf),
  ]
  onTestFinished(() => {
    for (const relay of relays) relay.close()
  })

  await once(connect(addressOf(sockets.tunnel)).end().resume(), 'close')
  expect(commands).toBe(0)

  expect(String(await once(connect(api.port, '127.0.0.1'), 'data'))).toContain('CONNECT 192.0.2.2:6443')
  expect(commands).toBe(1)
})

it("starts the gateway's container once, and tries again after a failure", async () => {
  const home = mkdtempSync(join(tmpdir(), 'quorate-gateway-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const file = join(home, 'runs')
  const failingOnce = `fs.appendFileSync(path.join(process.env.QUORATE_HOME, 'runs'), 'x'); process.exit(Number(fs.statSync(process.argv[1]).size === 1))`
  const start = containerStarter({ command: [process.execPath, '--eval', failingOnce, file], home }, { logger: silentLogger })

  for (const _ of [1, 2, 3]) await Promise.all([start(), start()])

  expect(readFileSync(file, 'utf8')).toBe('xx')
})
