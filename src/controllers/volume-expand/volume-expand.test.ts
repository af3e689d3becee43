import { describe, expect, it } from 'vitest'
import type { PersistentVolumeClaim } from '../../api/types/core-v1.js'
import { needsExpansion } from './volume-expand.js'

describe('a PVC needs expansion', () => {
  const claim = (request: string, has: string, phase: 'Bound' | 'Pending' = 'Bound'): PersistentVolumeClaim => ({
    metadata: { name: 'c' },
    spec: { resources: { requests: { storage: request } } },
    status: { phase, capacity: { storage: has } },
  })
  it('if it is bound and requests more than its capacity', () => {
    expect([
      needsExpansion(claim('2Gi', '1Gi')),
      needsExpansion(claim('1Gi', '1024Mi')),
      needsExpansion(claim('2Gi', '1Gi', 'Pending')),
    ]).toEqual([true, false, false])
  })
})
