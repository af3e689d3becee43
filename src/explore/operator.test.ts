import { once } from 'node:events'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { remove } from '../base/node/files.js'
import { Operator } from './operator.js'

it('starts an operator through npm, and kills its whole process tree', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate operator-'))
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ scripts: { start: 'node main.cjs' } }))
  // The connection keeps the program running, and closes only when the program is killed.
  writeFileSync(join(directory, 'main.cjs'), `require('node:net').connect(${port}, '127.0.0.1').write(process.env.KUBECONFIG)`)
  const operator = new Operator(['npm', 'start', '--no-update-notifier', '--prefix', directory], directory)
  onTestFinished(() => {
    operator.kill()
    server.close()
    remove(directory)
  })

  operator.start()
  const [socket] = await once(server, 'connection')
  expect(String(await once(socket, 'data'))).toBe(join(directory, '.kube', 'config'))
  operator.kill()
  await new Promise((resolve) => socket.on('error', resolve).on('close', resolve))
})
