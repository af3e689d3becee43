/** The embedded store keeps every acknowledged write through a crash. One API server is enough, because it holds no data. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { readStatus } from '../support/cluster-reads.js'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

const soon = { timeout: 60_000, interval: 100 }

describe.skipIf(!isOnPath('kubectl'))('a cluster of local processes (skipped without kubectl)', () => {
  let cluster: TestCluster
  const acknowledged: string[] = []
  beforeAll(async () => {
    cluster = await upCluster('killed', '--control-planes=1', '--workers=0')
  })
  afterAll(async () => cluster?.remove())

  /** Creates ConfigMaps in sequence, and records the name of each one that kubectl confirms. */
  async function writeUntil(signal: AbortSignal, prefix: string): Promise<void> {
    for (let at = 0; !signal.aborted; at++) {
      const name = `${prefix}n${at}`
      const made = await cluster.tryKubectl(['create', 'configmap', name, `--from-literal=a=${name}`, '--request-timeout=5s'])
      if (made.code === 0) acknowledged.push(name)
    }
  }

  it('loses nothing that was acknowledged when every process is killed, ten times', { timeout: 300_000 }, async ({ signal }) => {
    for (let round = 0; round < 10; round++) {
      const writing = new AbortController()
      const writers = [0, 1].map((writer) => writeUntil(AbortSignal.any([signal, writing.signal]), `r${round}w${writer}`))
      await vi.waitFor(() => expect(acknowledged.filter((name) => name.startsWith(`r${round}`)).length).toBeGreaterThan(3), soon)

      const { processes } = await readStatus(cluster)
      for (const { pid } of processes) if (pid !== undefined) process.kill(pid, 'SIGKILL')
      writing.abort()
      await Promise.all(writers)

      // After a timeout, `up` would create the removed cluster again.
      signal.throwIfAborted()
      await cluster.quorate('up', cluster.name, '--wait=0')
    }

    const stored = JSON.parse(await cluster.kubectl('get', 'configmaps', '-o', 'json')) as {
      items: { metadata: { name: string }; data?: Record<string, string> }[]
    }
    const values = new Map(stored.items.map(({ metadata, data }) => [metadata.name, data?.a]))
    expect(acknowledged.filter((name) => values.get(name) !== name)).toEqual([])
    for (const [name, value] of values) if (name.startsWith('r')) expect(value, `${name} is whole`).toBe(name)
    expect(acknowledged.length).toBeGreaterThan(30)
  })
})
