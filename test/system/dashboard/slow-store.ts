/** Puts a proxy that delays all responses in front of a local cluster's embedded store. Only new connections pass through it. */
import { once } from 'node:events'
import { renameSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { clusterPaths } from '../../../src/local/home/paths.js'
import { thisPlatform } from '../../../src/local/home/platform.js'
import type { TestCluster } from '../../support/cluster.js'

export interface SlowStore {
  delayMs: number
  close(): void
}

export async function slowStore({ home, name }: TestCluster): Promise<SlowStore> {
  const address = thisPlatform().socketAddress(clusterPaths(home, name).socket('store'))
  const moved = address.replace(/.$/, '_')
  renameSync(address, moved)
  const sockets = new Set<Socket>()
  const server = createServer((client) => {
    const store = connect(moved)
    for (const [socket, other] of [
      [client, store],
      [store, client],
    ] as const) {
      sockets.add(socket)
      socket.on('error', () => other.destroy()).on('close', () => other.destroy())
    }
    client.pipe(store)
    // The responses keep their order when the delay shrinks.
    let sent: Promise<unknown> = Promise.resolve()
    store.on('data', (data) => {
      sent = Promise.all([sent, sleep(proxy.delayMs)]).then(() => client.write(data))
    })
  })
  const proxy: SlowStore = {
    delayMs: 0,
    close() {
      server.close()
      for (const socket of sockets) socket.destroy()
      renameSync(moved, address)
    },
  }
  await once(server.listen(address), 'listening')
  return proxy
}
