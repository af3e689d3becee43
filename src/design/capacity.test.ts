import { expect, test } from 'vitest'
import { capacityOf, limitWarnings, workersFor } from './capacity.js'
import { defaultRequirements, type Requirements, survivals } from './requirements.js'
import { topologyOf } from './topology.js'

const three = topologyOf(3, 'stacked')
const requirementsWith = (given: Partial<Requirements>): Requirements => ({ ...defaultRequirements, ...given })

test('limits utilization to (N-1)/N if one of N workers may fail', () => {
  expect(capacityOf(requirementsWith({ workers: 4 }), three)).toMatchObject({
    hosts: 4,
    lost: 1,
    usablePercent: 75,
    pods: 120,
    podsPerHostAfterLoss: 40,
  })
  expect(capacityOf(requirementsWith({ workers: 4, survive: 'two-machines' }), three).usablePercent).toBe(50)
  expect(capacityOf(requirementsWith({ workers: 4, survive: 'none' }), three).usablePercent).toBe(100)
})

test('assumes that the zone with the most workers fails', () => {
  expect(capacityOf(requirementsWith({ workers: 10, zones: 3, survive: 'zone' }), three)).toMatchObject({ lost: 4, usablePercent: 60 })
})

test('rejects requirements that leave no worker after a failure', () => {
  expect(() => capacityOf(requirementsWith({ workers: 1 }), three)).toThrow('losing 1 would leave none to run the pods')
  expect(() => capacityOf(requirementsWith({ workers: 2, survive: 'two-machines' }), three)).toThrow('would leave none')
  expect(capacityOf(requirementsWith({ workers: 1, survive: 'none' }), three).lost).toBe(0)
})

test('without workers the control planes run the pods', () => {
  expect(capacityOf(requirementsWith({ workers: 0 }), three)).toMatchObject({ hosts: 3, lost: 1, pods: 90 })
})

test('warns above the Kubernetes limits of 5,000 nodes and 150,000 pods', () => {
  const warnings = (given: Partial<Requirements>) => limitWarnings(requirementsWith(given), capacityOf(requirementsWith(given), three))
  expect(warnings({ workers: 5_000 })).toEqual([])
  expect(warnings({ workers: 5_001, pods: 1_000 })).toEqual([expect.stringContaining('5,001 workers exceed the Kubernetes limit')])
  expect(warnings({ workers: 5_000, pods: 150_001 })).toEqual([expect.stringContaining('150,001 pods exceed the Kubernetes limit')])
})

test('warns if a node would need more than 110 pods after a failure', () => {
  const given = requirementsWith({ workers: 3, pods: 330 })
  expect(limitWarnings(given, capacityOf(given, three))).toEqual([expect.stringContaining('165 pods, but a kubelet accepts 110')])
  expect(() => capacityOf(requirementsWith({ workers: 3, pods: 600 }), three)).toThrow("a node's /24 has only 253 pod addresses")
})

test('suggests the smallest sufficient number of workers', () => {
  const fits = (workers: number, given: Partial<Requirements>) => {
    try {
      return capacityOf(requirementsWith({ ...given, workers }), three).podsPerHostAfterLoss <= 110
    } catch {
      return false
    }
  }
  for (const survive of survivals)
    for (const zones of [3, 4])
      for (const pods of [1, 110, 111, 555, 2_000]) {
        const workers = workersFor(pods, { survive, zones })
        expect([fits(workers, { survive, zones, pods }), workers > 1 && fits(workers - 1, { survive, zones, pods })]).toEqual([true, false])
      }
})
