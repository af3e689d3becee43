import { expect, it } from 'vitest'
import { type HolderView, mayAnnounce, reasonToYield, shouldTake, type StandbyView } from './rules.js'
import { defaultTimes } from './testdata/default-times.js'
import { timesOf } from './times.js'

const times = timesOf(defaultTimes)

it.each<[Partial<StandbyView>, boolean]>([
  [{}, true],
  [{ quietMs: 2_999 }, false],
  [{ steadyMs: times.retryPeriodMs }, true],
  [{ steadyMs: times.retryPeriodMs - 1 }, false],
  [{ holder: 'down', quietMs: 1_500 }, true],
  [{ holder: 'down', quietMs: 1_499 }, false],
  [{ holder: 'unready', quietMs: 2_999 }, false],
  [{ trustsSuccessor: true }, false],
  [{ trustsSuccessor: true, holder: 'unready' }, true],
  [{ isVacant: true, quietMs: 1_500, steadyMs: 0, trustsSuccessor: true }, true],
  [{ isVacant: true, quietMs: 1_499 }, false],
  [{ isVacant: true, own: 'down' }, false],
  [{ isVacant: true, own: 'fenced' }, false],
  [{ isVacant: true, own: 'unready' }, true],
  [{ isVacant: true, own: 'unready', steadyMs: 2_999 }, false],
  [{ isVacant: true, own: 'unready', quietMs: 2_999 }, false],
  [{ own: 'unready' }, false],
  [{ rejectsClients: true, quietMs: 4_500, steadyMs: 2_000 }, true],
  [{ rejectsClients: true, quietMs: 4_499 }, false],
  [{ rejectsClients: true, quietMs: 4_500, steadyMs: 1_999 }, false],
  [{ rejectsClients: true, isVacant: true, steadyMs: 1_500 }, true],
  [{ rejectsClients: true, isVacant: true, steadyMs: 1_499 }, false],
  [{ rejectsClients: true, isVacant: true, quietMs: 2_999 }, false],
])('a standby with %j takes the address: %s', (view, takes) => {
  const usual = { own: 'ready', holder: 'silent', isVacant: false, quietMs: 3_000, steadyMs: 3_000, trustsSuccessor: false } as const
  expect(shouldTake({ ...usual, rejectsClients: false, ...view }, times)).toBe(takes)
})

const rival = { forMs: 8_000, winsTie: true, wasDisplaced: false }

it.each<[Partial<HolderView>, boolean]>([
  [{}, false],
  [{ own: 'fenced' }, true],
  [{ hasExpired: true, own: 'silent' }, false],
  [{ hasExpired: true, otherLeaseMs: 0 }, true],
  [{ hasExpired: true, rival: { ...rival, winsTie: false } }, true],
  [{ otherLeaseMs: 2_999 }, false],
  [{ otherLeaseMs: 3_000 }, true],
  [{ otherLeaseMs: 0, rival: { ...rival, winsTie: false } }, true],
  [{ rival: { ...rival, winsTie: false } }, false],
  [{ rival: { ...rival, forMs: 1_500 } }, true],
  [{ rival: { ...rival, forMs: 1_499 } }, false],
  [{ hasLease: true, rival }, true],
  [{ hasLease: true, rival: { ...rival, forMs: 7_999 } }, false],
  [{ hasLease: true, rival: { ...rival, wasDisplaced: true } }, false],
  [{ own: 'unready', peers: 'ready', steadyMs: 60_000 }, false],
  [{ own: 'unready', rival: { ...rival, forMs: 0, winsTie: false } }, true],
  [{ rejectsClients: true, peers: 'ready', steadyMs: 60_000 }, false],
  [{ rejectsClients: true, rival: { ...rival, forMs: 0 } }, true],
  [{ rejectsClients: true, rival: { ...rival, forMs: 0, winsTie: false } }, false],
  [{ rejectsClients: true, rival: { ...rival, forMs: 1, winsTie: false } }, true],
  [{ rejectsClients: true, rival: { ...rival, forMs: 1, wasDisplaced: true } }, false],
  [{ own: 'down' }, false],
  [{ own: 'down', peers: 'ready' }, true],
  [{ own: 'down', peers: 'unready' }, true],
  [{ own: 'silent', peers: 'unready', steadyMs: 7_999 }, false],
  [{ own: 'silent', peers: 'unready', steadyMs: 8_000 }, true],
])('a holder with %j yields: %s', (view, yields) => {
  const usual = {
    own: 'ready',
    rejectsClients: false,
    peers: 'silent',
    steadyMs: 0,
    rival: undefined,
    hasLease: false,
    hasExpired: false,
    otherLeaseMs: undefined,
  } as const
  expect(reasonToYield({ ...usual, ...view }, times) !== undefined).toBe(yields)
})

it.each([
  ['ready', 'silent', true],
  ['unready', 'unready', true],
  ['unready', 'silent', false],
  ['unready', 'ready', false],
  ['down', 'unready', false],
] as const)('a holder that is %s among %s peers announces the address: %s', (own, peers, announces) => {
  expect(mayAnnounce({ own, peers })).toBe(announces)
})
