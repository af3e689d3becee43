import { expect, onTestFinished, test } from 'vitest'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

test('a running container is not ready until its postStart hook has finished', async () => {
  let finishHook = (): void => undefined
  const hook = new Promise<void>((resolve) => (finishHook = resolve))
  class HookRuntime extends SimRuntime {
    override async startContainer(...args: Parameters<SimRuntime['startContainer']>): ReturnType<SimRuntime['startContainer']> {
      const report = await super.startContainer(...args)
      await hook
      return report
    }
  }
  const node = await SimKubelet.start((options) => new HookRuntime(options))
  onTestFinished(() => node.stop())
  const lifecycle = { postStart: { exec: { command: ['true'] } } }
  const containers = [{ name: 'app', image: 'i', lifecycle }]
  const states = async () => (await node.get('web')).status?.containerStatuses?.map(({ ready, state }) => [ready, state?.waiting?.reason])
  await node.run('web', { containers })
  expect(await states()).toEqual([[false, 'ContainerCreating']])
  finishHook()
  await node.turns(5_000)
  expect(await states()).toEqual([[true, undefined]])
})
