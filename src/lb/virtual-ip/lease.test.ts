import { beforeEach, describe, expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { HolderLease } from './lease.js'
import { defaultTimes } from './testdata/default-times.js'
import { StoredLease, statusError } from './testdata/stored-lease.js'
import { timesOf } from './times.js'

const times = timesOf(defaultTimes)
const never = Number.NEGATIVE_INFINITY
let clock: VirtualClock
let stored: StoredLease
let lease: HolderLease
let messages: string[]

beforeEach(async () => {
  clock = new VirtualClock()
  stored = new StoredLease(clock)
  messages = []
  const logger = { ...silentLogger, info: (text: string) => void messages.push(text) }
  lease = new HolderLease({ clock, logger, random: seededRandom(1), client: stored.client(), identity: 'this' })
  await clock.advance(1_000)
})

it('a node creates the Lease, and renews it without reading while it is its own', async () => {
  expect(lease.isOwn(times)).toBe(false)
  await lease.claim(times)
  await clock.advance(1_499)
  expect(lease.isOwn(times)).toBe(true)
  await lease.claim(times)
  await clock.advance(1_500)
  expect(lease.isOwn(times)).toBe(false)
  await lease.claim(times)
  expect(stored.requests).toEqual(['cached get', 'create', 'update', 'cached get', 'update'])
  expect(stored.lease).toMatchObject({
    metadata: { namespace: 'kube-system', name: 'quorate-virtual-ip' },
    spec: { holderIdentity: 'this', leaseDurationSeconds: 3 },
  })
  expect([lease.otherAtMs, lease.releasedAtMs, clock.nextDue()]).toEqual([never, never, undefined])
})

it("a node leaves another's Lease alone until the renewals stop, and measures how long they last", async () => {
  stored.renewer = 'other'
  for (const forMs of [0, 1_499, 2_998]) {
    await lease.claim(times)
    expect([lease.otherAtMs, lease.otherForMs(times)]).toEqual([1_000 + forMs, forMs])
    await clock.advance(1_499)
  }
  await clock.advance(1)
  expect(lease.otherForMs(times)).toBeUndefined()
  await lease.read(times)
  expect(lease.otherForMs(times)).toBe(0)
  expect(new Set(stored.requests)).toEqual(new Set(['cached get']))
  stored.renewer = undefined
  await clock.advance(1_500)
  await lease.claim(times)
  expect(stored.holder).toBe('this')
})

it('a released Lease shows no holder', async () => {
  expect([lease.otherAtMs, lease.releasedAtMs]).toEqual([never, never])
  stored.setHolder('')
  await lease.read(times)
  expect([lease.otherAtMs, lease.releasedAtMs]).toEqual([never, 1_000])
})

it.each(['create', 'update'])('a node that loses the race to %s the Lease reads the winner', async (verb) => {
  if (verb === 'update') await lease.claim(times)
  stored.delaysMs.write = 100
  void lease.claim(times)
  await clock.advance(50)
  stored.setHolder('other')
  await clock.advance(50)
  expect(stored.requests.slice(-2)).toEqual([verb, 'get'])
  expect([lease.isOwn(times), lease.otherAtMs, messages]).toEqual([false, 1_100, []])
})

it('a rejected write ends the ownership immediately, and is logged once for each outage', async () => {
  for (const outages of [1, 2]) {
    await lease.claim(times)
    expect(lease.isOwn(times)).toBe(true)
    stored.writeError = statusError('InternalError')
    await lease.claim(times)
    expect(lease.isOwn(times)).toBe(false)
    await lease.claim(times)
    expect(messages).toHaveLength(outages)
    stored.writeError = undefined
  }
})

it.each(['read', 'write'] as const)(
  'a slow %s delays no decision, is not repeated, and does not count after its deadline',
  async (slow) => {
    if (slow === 'read') stored.setHolder('other')
    stored.delaysMs[slow] = 2_500
    const claimed = lease.claim(times)
    await clock.advance(times.responseMs)
    await claimed
    await lease.claim(times)
    expect(stored.requests).toHaveLength(slow === 'read' ? 1 : 2)
    await clock.advance(2_250)
    expect(stored.signals.at(-1)?.aborted).toBe(true)
    expect(lease.otherAtMs).toBe(never)
    stored.delaysMs[slow] = 0
    await lease.read(times)
    expect(lease.isOwn(times)).toBe(false)
  },
)

describe('releasing', () => {
  it('waits for a renewal in progress, and clears the holder', async () => {
    stored.delaysMs.write = 100
    void lease.claim(times)
    void lease.release(times)
    await clock.advance(200)
    expect(stored.holder).toBe('')
  })

  it.each([undefined, 'other'])('does not change a Lease whose holder is %s', async (holder) => {
    if (holder) stored.setHolder(holder)
    await lease.read(times)
    await lease.release(times)
    expect(stored.requests).toEqual(['cached get'])
  })
})
