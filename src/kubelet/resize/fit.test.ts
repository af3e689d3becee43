import { expect, test } from 'vitest'
import type { Pod } from '../../api/types/core-v1.js'
import { NodeUsage, shareOf } from '../pods/node-usage.js'
import { checkResizeFit } from './fit.js'

const share = (cpu: string) =>
  shareOf({ metadata: { name: 'p' }, spec: { containers: [{ name: 'c', image: 'i', resources: { requests: { cpu } } }] } } as Pod)

test('a resize above the capacity is infeasible, and one above the free amount is deferred', () => {
  const usage = new NodeUsage()
  usage.add('web', share('500m'))
  usage.add('other', share('1'))
  const node = { metadata: { name: 'n' }, status: { allocatable: { cpu: '2' } } }
  const fitError = (cpu: string) => checkResizeFit({ wanted: share(cpu), allocated: share('500m'), node, usage })
  expect(fitError('3')).toEqual({
    reason: 'Infeasible',
    message: "Node didn't have enough capacity: cpu, requested: 3000, capacity: 2000",
  })
  expect(fitError('1500m')).toMatchObject({ reason: 'Deferred' })
  expect(fitError('1')).toBeUndefined()
  expect(fitError('100m')).toBeUndefined()
})
