import { describe, expect, it } from 'vitest'
import { drills } from '../../../../src/drills/drills.js'
import { isOnPath } from '../../../support/programs.js'
import { cheats } from './cheats.js'
import { rehearseDrills, usesHelm } from './rehearse.js'

it('has a cheat for every drill that needs only the API', () => {
  // test/system/drill.test.ts and test/lab/faults/ cover the drills that need processes or hosts.
  const needsMore = new Set(['nightshift', 'release', 'warehouse', 'standstill', 'audit', 'campaign'])
  expect(drills.filter(({ id, runsOn }) => runsOn !== 'hosts' && !needsMore.has(id) && !cheats[id]).map(({ id }) => id)).toEqual([])
})

describe.skipIf(!['kubectl', 'bash', 'openssl'].every(isOnPath))('drills (skipped without kubectl, bash and openssl)', () => {
  // helm.test.ts has the Helm binary.
  rehearseDrills((drill) => !usesHelm(drill))
})
