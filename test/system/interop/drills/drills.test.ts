import { describe, expect, it } from 'vitest'
import { drills } from '../../../../src/drills/drills.js'
import { disruptionOf } from '../../../../src/drills/fit.js'
import { isOnPath } from '../../../support/programs.js'
import { cheats } from './cheats.js'
import { rehearseDrills, usesHelm } from './rehearse.js'
import { variants } from './variants/variants.js'

// test/system/drill.test.ts and test/lab/faults/ cover the drills that need processes or hosts.
const apiDrills = drills.filter((drill) => disruptionOf(drill) !== 'components').map(({ id }) => id)

it('has a cheat for every drill that needs only the API', () => {
  expect(apiDrills.filter((id) => !cheats[id])).toEqual([])
})

it('has another right answer and a near miss for every grader that inspects a spec', () => {
  const onlyCountsReplicas = ['payments', 'recommendations', 'newsletter', 'wishlist', 'checkout', 'pictures', 'stock', 'returns']
  const hasBoth = (id: string) => variants[id]?.some(({ symptom }) => symptom) && variants[id].some(({ symptom }) => !symptom)
  expect(apiDrills.filter((id) => !hasBoth(id))).toEqual(onlyCountsReplicas)
})

describe.skipIf(!['kubectl', 'bash', 'openssl'].every(isOnPath))('drills (skipped without kubectl, bash and openssl)', () => {
  // helm.test.ts has the Helm binary.
  rehearseDrills((drill) => !usesHelm(drill))
})
