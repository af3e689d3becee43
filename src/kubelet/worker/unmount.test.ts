import { expect, test } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { MixedRuntime } from '../runtimes/mixed-runtime.js'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

class MountingRuntime extends SimRuntime {
  isDriverDown = false
  readonly cleaned: string[] = []

  override async endPod(uid: string): Promise<void> {
    if (this.isDriverDown) throw new Error('the CSI driver is not registered')
    this.cleaned.push(`end ${uid}`)
    await super.endPod(uid)
  }

  override removePod(uid: string): Promise<void> {
    this.cleaned.push(`remove ${uid}`)
    return super.removePod(uid)
  }
}

test('a pod with a CSI volume is deleted only after the volume is unmounted', async () => {
  const node = await SimKubelet.start((options) => new MountingRuntime(options))
  try {
    const containers = [{ name: 'c', image: 'i' }]
    await node.run('csi', { containers, volumes: [{ name: 'v', csi: { driver: 'disk.test' } }] })
    await node.run('plain', { containers })
    node.runtime.isDriverDown = true
    for (const name of ['csi', 'plain']) await node.pods.delete('default', name)
    await node.turns()
    await node.turns(5_000)
    await expect(node.get('plain')).rejects.toThrow('not found')
    expect((await node.get('csi')).metadata.deletionTimestamp).toBeDefined()
    node.runtime.isDriverDown = false
    await node.turns(10_000)
    await expect(node.get('csi')).rejects.toThrow('not found')
  } finally {
    await node.stop()
  }
})

test('the sandbox of a completed pod is stopped again after a failure', async () => {
  const node = await SimKubelet.start((options) => new MountingRuntime(options))
  try {
    node.runtime.isDriverDown = true
    await node.run('job', { restartPolicy: 'Never', containers: [{ name: 'c', image: 'i' }] }, { 'sim.quorate.dev/exit-code': '0' })
    await node.turns(5_000)
    const { metadata: stored, status } = await node.get('job')
    expect([status?.phase, node.runtime.cleaned]).toEqual(['Succeeded', []])
    node.runtime.isDriverDown = false
    await node.turns(30_000)
    expect(node.runtime.cleaned).toEqual([`end ${stored.uid}`])
  } finally {
    await node.stop()
  }
})

test('the runtime of a mixed node cleans up after a pod that never had a sandbox', async () => {
  const options = { clock: new VirtualClock(), version: '0' }
  const containers = new MountingRuntime(options)
  const mixed = new MixedRuntime(new SimRuntime(options), containers, () => false)
  await mixed.endPod('u')
  await mixed.removePod('u')
  expect(containers.cleaned).toEqual(['end u', 'remove u'])
})
