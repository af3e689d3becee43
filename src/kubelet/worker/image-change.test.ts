import { afterEach, beforeEach, expect, test } from 'vitest'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

let node: SimKubelet
beforeEach(async () => {
  node = await SimKubelet.start((options) => new SimRuntime(options))
})
afterEach(() => node.stop())

const main = { name: 'main', image: 'app:1' }
const other = { name: 'other', image: 'other' }
const endless = { 'sim.quorate.dev/exit-after': '1h' }
const replaced = { restartCount: 1, image: 'docker.io/library/app:2', state: { running: {} } }
const untouched = { restartCount: 0, state: { running: {} } }

async function statusAfterSeconds(seconds: number) {
  for (let second = 0; second < seconds; second++) await node.turns(1_000)
  return (await node.get('web')).status
}

async function setImage(image: string) {
  const pod = structuredClone(await node.get('web'))
  for (const each of [...(pod.spec?.initContainers ?? []), ...(pod.spec?.containers ?? [])]) if (each.name === 'main') each.image = image
  await node.pods.update(pod)
  return statusAfterSeconds(4)
}

test.each(['Always', 'Never'] as const)(
  'a new image restarts a container under the policy %s, without a backoff',
  async (restartPolicy) => {
    await node.run('web', { restartPolicy, containers: [main] }, endless)
    expect(await setImage('app:2')).toMatchObject({ phase: 'Running', containerStatuses: [replaced] })
    expect((await node.eventsOf('web')).map(({ message }) => message)).toContain('Container main definition changed, will be restarted')
    expect(await setImage('app:3')).toMatchObject({ containerStatuses: [{ restartCount: 2, state: { running: {} } }] })
  },
)

test('a pod stays ready while its new image starts, but not for long', async () => {
  await node.run('web', { containers: [main] })
  await statusAfterSeconds(2)
  const start = node.runtime.startContainer.bind(node.runtime)
  let finishPull = () => {}
  const pull = new Promise<void>((resolve) => (finishPull = resolve))
  node.runtime.startContainer = (...parameters) => pull.then(() => start(...parameters))
  expect(await setImage('app:2')).toMatchObject({ containerStatuses: [{ ready: true, ...untouched }] })
  expect(await statusAfterSeconds(4)).toMatchObject({ containerStatuses: [{ ready: false, state: { waiting: {} } }] })
  finishPull()
  expect(await statusAfterSeconds(2)).toMatchObject({ containerStatuses: [{ ready: true, ...replaced }] })
})

test('the restart policy applies to the replacement', async () => {
  await node.run('web', { restartPolicy: 'Never', containers: [main] }, endless)
  await setImage('app:2')
  node.runtime.stopContainer((await node.get('web')).metadata.uid ?? '', 'main', 0)
  expect(await statusAfterSeconds(2)).toMatchObject({ phase: 'Failed', containerStatuses: [{ restartCount: 1 }] })
})

test('a sidecar restarts alone, even with a rule that restarts all containers', async () => {
  const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes: { operator: 'NotIn', values: [0] } }]
  await node.run('web', { initContainers: [{ ...main, restartPolicy: 'Always', restartPolicyRules }], containers: [other] })
  expect(await setImage('app:2')).toMatchObject({ initContainerStatuses: [replaced], containerStatuses: [untouched] })
})

test('an ordinary init container keeps running', async () => {
  await node.run('web', { initContainers: [main], containers: [other] }, { 'sim.quorate.dev/main.exit-after': '1h' })
  expect(await setImage('app:2')).toMatchObject({ initContainerStatuses: [untouched] })
})

test('a corrected image starts without waiting for the next retry', async () => {
  await node.run('web', { containers: [main] })
  expect(await setImage('APP')).toMatchObject({ containerStatuses: [{ state: { waiting: { reason: 'InvalidImageName' } } }] })
  expect(await setImage('app:2')).toMatchObject({ containerStatuses: [replaced] })
})

test('adoption restarts nothing', async () => {
  await node.run('web', { containers: [main] })
  await statusAfterSeconds(2)
  await node.restart(async () => {
    const pod = await node.get('web')
    await node.runtime.removePod(pod.metadata.uid ?? '')
    node.runtime.adoptPod(pod)
  })
  expect(await statusAfterSeconds(4)).toMatchObject({ containerStatuses: [untouched] })
})
