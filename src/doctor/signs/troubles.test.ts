import { describe, expect, test } from 'vitest'
import { ago, examined, nodeOf, podOf } from '../testdata/old-objects.js'

const sentences = (causes) => causes.map(({ cause }) => cause)

function restarted(name, restartCount, { lastRun = 8, running = 20 } = {}) {
  const terminated = { exitCode: 2, startedAt: ago(running + lastRun), finishedAt: ago(running) }
  return podOf(name, { status: { restartCount, lastState: { terminated }, state: { running: { startedAt: ago(running) } } } })
}

describe('restarts', () => {
  test('hundreds of them are a failure even during a longer run', async () => {
    const { causes, observations } = await examined([restarted('relay', 600), restarted('till', 30, { lastRun: 900 })])

    expect(sentences(causes)).toEqual(['container main of Pod shop/relay fails with exit code 2'])
    expect(observations).toEqual([])
  })

  test('are an observation once they have stopped', async () => {
    const { verdict, observations } = await examined([restarted('relay', 600, { running: 600 }), podOf('till')])

    expect([verdict, ...sentences(observations)]).toEqual(['healthy', 'container main of Pod shop/relay has restarted 600 times'])
  })

  test('do not count if the node reboots as often', async () => {
    const diagnosis = await examined([restarted('relay', 590), restarted('till', 300, { lastRun: 400 })])

    expect(diagnosis).toMatchObject({ verdict: 'healthy', causes: [], observations: [] })
  })

  test('of a container that failed as it started end with its first long run', async () => {
    expect((await examined([restarted('relay', 600, { lastRun: 0.1 }), podOf('till')])).verdict).toBe('healthy')
  })
})

describe('an object that is not ready, and that no check reports', () => {
  test('a node that has just lost its network', async () => {
    const ready = { status: 'False', message: 'container runtime network not ready', lastTransitionTime: ago(0.2) }
    const { verdict, observations, notChecked } = await examined([nodeOf(ready)])

    expect([verdict, ...sentences(observations)]).toEqual(['inconclusive', 'Node one is not ready: container runtime network not ready'])
    expect(notChecked[0].why).toBe('no check explains why Node one is not ready')
  })

  test('a node that is being deleted leaves the verdict as it is', async () => {
    const { verdict, observations } = await examined([nodeOf({ status: 'False' }, { deletionTimestamp: ago(1) })])

    expect([verdict, ...sentences(observations)]).toEqual(['healthy', 'Node one is not ready'])
  })

  test.each([
    [30, 'inconclusive', ['Pod shop/vip is not ready']],
    [1, 'healthy', []],
  ])('a static pod after %d minutes', async (minutes, verdict, observed) => {
    const pod = podOf('vip', {}, { annotations: { 'kubernetes.io/config.mirror': 'x' } })
    pod.status.conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: ago(minutes) }]
    const diagnosis = await examined([pod])

    expect([diagnosis.verdict, sentences(diagnosis.observations)]).toEqual([verdict, observed])
  })

  test('is not repeated if a check does report it', async () => {
    expect(await examined([podOf('till', { isCrashing: true })])).toMatchObject({ verdict: 'unhealthy', observations: [] })
  })
})

test('a crash with a reason ranks before one without', async () => {
  const pods = ['cart', 'till'].map((name) => podOf(name, { isCrashing: true }))
  const { causes } = await examined(pods, { till: [{ text: 'fatal: the license has expired' }] })

  expect(causes.map(({ about }) => about[0].name)).toEqual(['till', 'cart'])
})

describe('failed log requests', () => {
  const objects = [nodeOf(), podOf('till'), podOf('cart'), podOf('shelf')]

  test('are a failure if they are all that a node gives', async () => {
    const { causes } = await examined(objects, { till: 500, cart: 500, shelf: 500 })

    expect(sentences(causes)).toEqual(['the API server gets no logs from the kubelet on Node one: tls: bad record'])
  })

  test.each([
    ['another log arrives', { till: 500, cart: 500, shelf: [{ ms: 1, text: 'started' }] }],
    ['only one fails', { till: 500 }],
    ['they time out', { till: 504, cart: 504, shelf: 504 }],
  ])('leave the verdict open if %s', async (_, logs) => {
    expect(await examined(objects, logs)).toMatchObject({ verdict: 'inconclusive', causes: [] })
  })
})
