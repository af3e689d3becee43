import { describe, expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { SlowMemberDetector } from './slow-member.js'

// A member is a function from the time of a read to its latency. A failing member has none.
const takes = (ms) => () => ms
const fast = takes(2)
const stalls =
  (stallMs, everyMs, offsetMs = 0) =>
  (nowMs) =>
    Math.max(2, stallMs - ((nowMs + offsetMs) % everyMs))
const until = (endMs, before, after) => (nowMs) => (nowMs < endMs ? before : after)(nowMs)
const failing = takes(undefined)
const hanging = takes(Number.POSITIVE_INFINITY)

/** The API server uses member 0 at first. Its cluster commits ten writes a second. */
function simulate(latencies, responseOf = (_member, _nowMs) => ({})) {
  const clock = new VirtualClock()
  const state = { current: 0, switches: [], times: [], reads: 0, connections: 0 }
  const detector = new SlowMemberDetector({
    members: latencies.map((_, member) => member),
    clock,
    current: () => state.current,
    connect(member) {
      state.connections++
      return {
        async read(timeoutMs) {
          state.reads++
          const ms = latencies[member](clock.monotonic(), state.current === member)
          await clock.sleep(Math.min(ms ?? 0, timeoutMs))
          const nowMs = clock.monotonic()
          return ms <= timeoutMs ? { clusterId: '7', revision: Math.floor(nowMs / 100), ...responseOf(member, nowMs) } : undefined
        },
        close: () => state.connections--,
      }
    },
    onSlow(faster) {
      state.current = faster
      state.switches.push(faster)
      state.times.push(clock.monotonic())
    },
  })
  /** Reports a slow call at each step, as if the calls were slow on every member. */
  const run = async (ms, stepMs = 1_000, eachStep = () => undefined) => {
    for (let passed = 0; passed < ms; passed += stepMs) {
      detector.recordCall(100, 100)
      eachStep()
      await clock.advance(stepMs)
    }
  }
  return { clock, state, detector, run }
}

describe('the comparison of members', () => {
  it.each([
    ['stalls most of the time', [stalls(1_500, 1_600), fast, takes(3)], 1],
    ['stalls half of the time', [stalls(2_000, 4_000), fast, takes(3)], 1],
    ['is always slow', [takes(300), takes(3), fast], 2],
    ['takes almost as long as a hung one', [takes(2_400), takes(500)], 1],
    ['is just 50 ms slower', [takes(52), fast], 1],
    ['is just four times as slow', [takes(400), takes(100)], 1],
    ['has one peer that is slow too', [takes(900), stalls(500, 1_000), fast], 2],
    ['has one peer that is down', [takes(300), failing, fast], 2],
    ['has one peer that hangs', [takes(300), hanging, fast], 2],
  ])('leaves a member that %s, once and within 20 seconds', async (_, latencies, faster) => {
    const { state, run } = simulate(latencies)
    await run(20_000)
    expect(state.switches).toEqual([faster])
    await run(30_000)
    expect(state.switches).toEqual([faster])
  })

  it.each([
    ['all members are fast, and the requests are slow', [fast, fast, fast]],
    ['the leader or this process delays all reads', [0, 1, 2].map(() => stalls(1_500, 1_600))],
    ['all disks are slow at different times', [0, 500, 1_000].map((offsetMs) => stalls(1_000, 1_500, offsetMs))],
    ['the member is less than 50 ms slower', [takes(51), fast]],
    ['the member is less than four times as slow', [takes(399), takes(100)]],
    ['the member stalls once', [stalls(2_400, 600_000), fast]],
    ['the member stalls every ten seconds', [stalls(2_000, 10_000), fast]],
    ['the member recovers after two rounds', [until(6_500, takes(300), fast), fast]],
    ['the peers are down or hang', [takes(2_000), failing, hanging]],
    ['the peer fails some reads', [takes(300), (nowMs) => (nowMs % 2_000 < 200 ? undefined : 2)]],
    ['the peer sometimes takes more than a second', [takes(2_000), (nowMs) => (nowMs % 2_000 < 200 ? 1_001 : 2)]],
    ['no peer wins every round', [takes(300), until(3_300, fast, takes(300)), until(3_300, takes(300), until(9_000, fast, takes(300)))]],
  ])('stays if %s', async (_, latencies) => {
    const { state, run } = simulate(latencies)
    await run(40_000)
    expect(state.reads).toBeGreaterThan(0)
    expect(state.switches).toEqual([])
  })

  it.each([
    ['has another cluster ID', (member) => ({ clusterId: `${member}` }), []],
    ['has older data under the same ID', (member) => (member === 1 ? { revision: 1 } : {}), []],
    ['has newer data under the same ID', (member) => (member === 1 ? { revision: 9_000 } : {}), []],
    ['belongs to the same idle cluster', () => ({ revision: 5 }), [1]],
  ])('checks the data of a fast peer that %s', async (_, responseOf, switches) => {
    const { state, run } = simulate([takes(300), fast], responseOf)
    await run(15_000)
    expect(state.switches).toEqual(switches)
  })

  it.each([
    ['4 MiB of large responses', 32, 128 * 1024, []],
    ['less than that', 31, 128 * 1024, [1]],
    ['many small responses', 64, 128 * 1024 - 1, [1]],
  ])('weighs its own load if each round has %s', async (_, count, bytes, switches) => {
    const { state, run, detector } = simulate([takes(300), fast])
    await run(9_900, 3_300, () => {
      for (let call = 0; call < count; call++) detector.recordCall(1, bytes)
    })
    expect(state.switches).toEqual(switches)
  })

  it('discards a comparison after a failover', async () => {
    const { state, run } = simulate([takes(300), fast, fast])
    await run(8_000)
    state.current = 2
    await run(8_000)
    expect(state.switches).toEqual([])
  })
})

describe('the cost of comparisons', () => {
  it.each([
    ['a fast call', 99, 100, 0],
    ['a slow call with a large response', 2_000, 128 * 1024, 0],
    ['a slow call', 100, 100, 45],
  ])('is bounded after %s', async (_, durationMs, bytes, reads) => {
    const { clock, state, detector } = simulate([fast, fast, fast])
    detector.recordCall(durationMs, bytes)
    await clock.advance(60_000)
    expect(state).toMatchObject({ reads, connections: 0 })
    expect(clock.nextDue()).toBeUndefined()
  })

  it('is one round every eight seconds while all calls are slow', async () => {
    const { state, run } = simulate([takes(0), takes(0)])
    await run(24_000)
    expect(state.reads).toBe(3 * 30)
  })

  it('ends when the store closes', async () => {
    const { clock, state, detector, run } = simulate([takes(300), fast])
    await run(1_000)
    const { reads } = state
    detector.close()
    await clock.advance(20_000)
    expect(state).toMatchObject({ reads, connections: 0, switches: [] })
  })

  it('does not switch if the store closes during the last reads', async () => {
    const { clock, state, detector, run } = simulate([takes(300), fast])
    await run(9_800, 9_800)
    detector.close()
    await clock.advance(1_000)
    expect(state).toMatchObject({ reads: 90, switches: [] })
  })
})

it('switches ever more rarely if the slowness follows the API server, and promptly again after a calm half hour', async () => {
  const slowInUse = (_nowMs, isInUse) => (isInUse ? 300 : 2)
  const { clock, state, run } = simulate([slowInUse, slowInUse])
  const gaps = () => state.times.slice(1).map((atMs, index) => (atMs - state.times[index]) / 1_000)
  // Each gap includes a comparison of ten seconds.
  await run(1_470_000, 10_000)
  expect(gaps()).toEqual([20, 50, 170, 610, 610])
  await clock.advance(1_790_000)
  await run(30_000, 10_000)
  expect(gaps().slice(5)).toEqual([1_800, 20])
})
