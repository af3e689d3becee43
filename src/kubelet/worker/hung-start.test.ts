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

/** Like containerd, it lists a container as created during its start, and ignores a stop at that time. */
class SlowRuntime extends SimRuntime {
  finishStart = () => {}
  #isStarting = false

  override async startContainer(...args: Parameters<SimRuntime['startContainer']>): Promise<void> {
    this.#isStarting = true
    await super.startContainer(...args)
    await new Promise<void>((resolve) => {
      this.finishStart = resolve
    })
    this.#isStarting = false
  }

  override pod(uid: string) {
    const pod = super.pod(uid)
    return pod && this.#isStarting ? { ...pod, containers: pod.containers.map((each) => ({ ...each, state: 'created' as const })) } : pod
  }

  override stopContainer(...args: Parameters<SimRuntime['stopContainer']>): void {
    if (!this.#isStarting) super.stopContainer(...args)
  }
}

it('stops a container whose pod was deleted while the runtime was starting it', async () => {
  let runtime!: SlowRuntime
  const kubelet = await SimKubelet.start((options) => {
    runtime = new SlowRuntime(options)
    return runtime
  })
  onTestFinished(() => kubelet.stop())
  await kubelet.run('early', { containers: [{ name: 'main', image: 'app' }] })
  await kubelet.pods.delete('default', 'early')
  await kubelet.turns(1_000)
  runtime.finishStart()
  await kubelet.turns(40_000)
  await expect(kubelet.get('early')).rejects.toMatchObject({ reason: 'NotFound' })
})
