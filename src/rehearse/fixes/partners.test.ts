import { expect, it } from 'vitest'
import { rehearse } from '../rehearse.js'
import { app, copyOf, node } from '../testdata/clusters.js'

async function fixesWith(cpusOfA) {
  const apps = [app('small', { replicas: 4, cpu: '1', zone: 'a' }), app('large', { replicas: 2, cpu: '1400m', zone: 'b' })]
  const copy = copyOf([node('a1', {}, cpusOfA), node('b1', {}, '12'), ...apps])
  const { scenarios } = await rehearse(copy, { lose: ['zone=a', 'zone=b'], runs: 1, provesFixes: true })
  const fixed = scenarios.flatMap(({ workloads }) => workloads.filter(({ fixId }) => fixId))
  return Object.fromEntries(fixed.map(({ name, fix }) => [name, fix]))
}

it('names the fix that first has to make room', async () => {
  expect(await fixesWith('5')).toEqual({
    small: expect.not.stringContaining('together'),
    large: expect.stringContaining('It fails alone, so apply it together with the fix for Deployment default/small,'),
  })
})

it('names no other fix if each works alone', async () => {
  expect(await fixesWith('12')).toEqual({ small: expect.not.stringContaining('together'), large: expect.not.stringContaining('together') })
})

it('says that it did not try each fix alone if there are too many', async () => {
  const apps = Array.from({ length: 7 }, (_, at) => app(`web-${'abcdefg'[at]}x`, { replicas: 2, cpu: '200m', zone: 'a' }))
  const { scenarios } = await rehearse(copyOf([node('a1', {}, '5'), node('b1'), ...apps]), { lose: ['zone=a'], runs: 1, provesFixes: true })
  expect(scenarios[0].workloads.map(({ fix }) => fix)).toEqual(apps.map(() => expect.stringContaining('proven only together')))
})
