import { describe, expect, it } from 'vitest'
import { VirtualClock } from '../base/virtual-clock.js'
import { Health, sharedCheck } from './health.js'

describe('a shared check', () => {
  it('runs once for all callers until its result expires', async () => {
    const clock = new VirtualClock()
    let runs = 0
    const check = sharedCheck(clock, 900, async () => {
      runs++
    })
    await Promise.all([check(), check()])
    await check()
    expect(runs).toBe(1)
    await clock.advance(900)
    await check()
    expect(runs).toBe(2)
  })

  it('does not remember a failure', async () => {
    let fails = true
    const check = sharedCheck(new VirtualClock(), 900, async () => {
      if (fails) throw new Error('the store is away')
    })
    await expect(check()).rejects.toThrow('the store is away')
    fails = false
    await check()
  })
})

describe('the endpoints', () => {
  const health = new Health()
  health.add({ name: 'ping', check: () => undefined }, 'healthz', 'livez')
  const ask = async (path: string, query = '') => (await health.answer(path, new URLSearchParams(query)))?.text

  it('report all checks or a single one, and warn about unknown exclusions', async () => {
    expect(await ask('/livez')).toBe('ok')
    expect(await ask('/livez/ping')).toBe('ok')
    expect(await ask('/livez/')).toBe('404 page not found\n')
    expect(await ask('/livez', 'verbose&exclude=b&exclude=ping&exclude=a')).toBe(
      '[+]ping excluded: ok\nwarn: some health checks cannot be excluded: no matches for "a","b"\nlivez check passed\n',
    )
    expect(health.paths()).toEqual(['/healthz', '/healthz/ping', '/livez', '/livez/ping', '/readyz'])
  })

  it('fail if an asynchronous check rejects', async () => {
    const health = new Health()
    health.add({ name: 'etcd', check: () => Promise.reject(new Error('the store is away')) }, 'readyz')
    health.add({ name: 'ping', check: () => undefined }, 'readyz')
    const text = '[-]etcd failed: reason withheld\n[+]ping ok\nreadyz check failed\n'
    expect(await health.answer('/readyz')).toEqual({ status: 500, text })
  })

  it('record the result of each check that is not excluded', async () => {
    const health = new Health()
    const fails = () => {
      throw new Error('the store is away')
    }
    health.add({ name: 'ping', check: () => undefined }, 'readyz')
    health.add({ name: 'etcd', check: fails }, 'readyz')
    await health.answer('/readyz', new URLSearchParams())
    await health.answer('/readyz', new URLSearchParams('exclude=etcd'))
    const lines = health.metrics.text().split('\n')
    expect(lines.filter((line) => line.startsWith('kubernetes_'))).toEqual([
      'kubernetes_healthcheck{name="ping",type="readyz"} 1',
      'kubernetes_healthcheck{name="etcd",type="readyz"} 0',
      'kubernetes_healthchecks_total{name="ping",type="readyz",status="success"} 2',
      'kubernetes_healthchecks_total{name="etcd",type="readyz",status="error"} 1',
    ])
  })
})
