import { expect, it, onTestFinished } from 'vitest'
import { RuntimeError } from '../runtime.js'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

/** A runtime whose image pulls never finish. */
class HangingRuntime extends SimRuntime {
  #cancel = () => {}

  override startContainer(): Promise<void> {
    return new Promise((_resolve, reject) => {
      this.#cancel = () => reject(new RuntimeError('StartCanceled', 'canceled'))
    })
  }

  cancelStarts(): void {
    this.#cancel()
  }
}

it('finishes the deletion of a pod whose container start hangs', async () => {
  const kubelet = await SimKubelet.start((options) => new HangingRuntime(options))
  onTestFinished(() => kubelet.stop())
  await kubelet.run('stuck', { containers: [{ name: 'main', image: 'slow' }] })
  await kubelet.pods.delete('default', 'stuck')
  await kubelet.turns(5_000)
  await expect(kubelet.get('stuck')).rejects.toMatchObject({ reason: 'NotFound' })
  expect((await kubelet.eventsOf('stuck')).filter(({ type }) => type === 'Warning')).toEqual([])
})
