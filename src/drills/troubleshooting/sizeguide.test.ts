import { expect, onTestFinished, test } from 'vitest'
import { resources } from '../../client/resources.js'
import { startRehearsal } from '../testdata/rehearse.js'
import { sizeguide } from './sizeguide.js'

test('a container that has crashed although its command looks right passes only after it has kept running', async () => {
  const rehearsal = await startRehearsal()
  onTestFinished(() => rehearsal.stop())
  await rehearsal.clock.advance(10_000)
  const context = await rehearsal.begin(sizeguide)
  const template = {
    metadata: { annotations: { 'sim.quorate.dev/profiler.failures': '1' } },
    spec: { containers: [{ name: 'profiler', command: ['profile'] }] },
  }
  await context.client
    .resource(resources.deployments)
    .patch(context.namespace, 'sizeguide', { type: 'strategic', body: { spec: { template } } })
  await rehearsal.clock.advance(20_000)
  expect(await sizeguide.faults(context)).toEqual(['a container still exits soon after it starts'])
  await rehearsal.clock.advance(30_000)
  expect(await sizeguide.faults(context)).toEqual([])
})
