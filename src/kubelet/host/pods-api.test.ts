import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { GrpcClient } from '../../base/node/grpc/client.js'
import { bytes, int, message, nested, repeated, string } from '../../base/proto-messages.js'
import { realClock } from '../../base/real-clock.js'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'
import { servePodsApi } from './pods-api.js'

const pod = message({ metadata: nested(1, message({ name: string(1) })), status: nested(3, message({ phase: string(1) })) })
const uidRequest = message({ podUID: string(1) })
const nothing = new Uint8Array()

test('lists, gets and watches the pods of the node once all of them are known', async () => {
  const node = await SimKubelet.start((options) => new SimRuntime(options))
  const rootDir = mkdtempSync(join(tmpdir(), 'quorate-pods-'))
  const source = { workers: node.workers, synced: false }
  const server = await servePodsApi(rootDir, source)
  const client = new GrpcClient({ clock: realClock(), socketPath: join(rootDir, 'pods-api/pods-api.sock') })
  onTestFinished(async () => {
    client.close()
    await server.close()
    await node.stop()
    rmSync(rootDir, { recursive: true })
  })
  const call = (method: string, request: Uint8Array = nothing): Promise<Uint8Array> =>
    client.call(`/v1alpha1.Pods/${method}`, request, 30_000)
  await expect(call('ListPods')).rejects.toThrow('FailedPrecondition')
  source.synced = true
  const spec = { containers: [{ name: 'c', image: 'i' }] }
  await node.run('first', spec)
  const first = { metadata: { name: 'first' }, status: { phase: 'Running' } }
  expect(message({ pods: repeated(1, pod) }).decode(await call('ListPods'))).toEqual({ pods: [first] })
  const podUID = (await node.get('first')).metadata.uid ?? ''
  expect(message({ pod: nested(1, pod) }).decode(await call('GetPod', uidRequest.encode({ podUID })))).toEqual({ pod: first })
  await expect(call('GetPod', uidRequest.encode({ podUID: 'other' }))).rejects.toThrow('NotFound')

  const seen = new Set<string>()
  for await (const frame of client.stream('/v1alpha1.Pods/WatchPods', nothing)) {
    const event = message({ type: int(1), pod: bytes(2) }).decode(frame)
    const { metadata, status } = pod.decode(event.pod)
    const type = ['', 'ADDED', 'MODIFIED', 'DELETED', 'SYNCED'][event.type]
    seen.add([type, metadata?.name, status?.phase].join(' ').trim())
    if (type === 'DELETED') break
    if (type !== 'SYNCED') continue
    await node.run('second', spec)
    await node.pods.delete('default', 'second', { gracePeriodSeconds: 0 })
    await node.turns(5_000)
    await node.turns(5_000)
  }
  expect([...seen].filter((each) => each !== 'MODIFIED second Pending')).toEqual([
    'ADDED first Running',
    'SYNCED',
    'ADDED second Pending',
    'MODIFIED second Running',
    'DELETED second',
  ])
})
