import { expect, it } from 'vitest'
import { gateImpact } from './gate-impact.js'

// Kubernetes locked EphemeralContainers to true, and removed it in v1.27.
it.each([
  ['EphemeralContainers=true', undefined, false, false],
  ['EphemeralContainers=true', 27, false, false],
  ['EphemeralContainers=true', 26, false, true],
  ['EphemeralContainers=true', undefined, true, true],
  ['EphemeralContainers=false', 26, true, false],
  ['EphemeralContainers', 26, true, false],
  ['NodeSwap=true', 26, true, false],
  ['PodPreset=true', 10, true, false],
  ['Typo=true', 26, true, false],
])('%s, with the pinned minor version %s and an existing cluster (%s), is only a warning: %s', (item, pinnedMinor, exists, isWarning) => {
  expect(gateImpact(item, { pinnedMinor, exists })).toEqual(isWarning ? { changesNoResult: expect.stringContaining('always') } : undefined)
})
