import { describe, expect, it } from 'vitest'
import { silentLogger } from '../base/logger.js'
import { seededRandom } from '../base/random.js'
import { electLeader } from '../client/leader-election/leader-election.js'
import { type Cluster, type ClusterOptions, type FaultRuleSpec, faultRules, resources, startCluster, VirtualClock } from './index.js'
import { configMap, deployment, testCluster } from './testdata/objects.js'

async function faultyCluster(options: ClusterOptions = {}) {
  const cluster = await testCluster({ faults: true, clock: new VirtualClock(), ...options })
  await cluster.apply(configMap('a'))
  const maps = cluster.client.withUserAgent('operator/v1').resource(resources.configMaps)
  return {
    cluster,
    maps,
    write: (key: string) => maps.patch('default', 'a', { type: 'merge', body: { data: { key } } }),
    stored: async () => (await cluster.waitFor<{ data: { key: string } }>('cm/a')).data.key,
    outcome: () =>
      maps.get('default', 'a').then(
        () => 200,
        ({ code }) => code,
      ),
  }
}

function follow({ client }: Cluster): string[] {
  const seen: string[] = []
  void (async () => {
    for await (const { type, object } of client
      .resource(resources.configMaps)
      .watch({ namespace: 'default', fieldSelector: 'metadata.name=a' }))
      seen.push(`${type} ${object.data?.key}`)
  })().then(
    () => seen.push('closed'),
    ({ code }) => seen.push(`error ${code}`),
  )
  return seen
}

describe('effects', () => {
  it.each<[FaultRuleSpec['effect'], object, string]>([
    ['Conflict', { code: 409, reason: 'Conflict' }, 'value'],
    ['TooManyRequests', { code: 429, status: { details: { retryAfterSeconds: 1 } } }, 'value'],
    ['InternalError', { code: 500 }, 'value'],
    ['Forbidden', { code: 403 }, 'value'],
    ['Drop', { name: 'ConnectionError' }, 'value'],
    ['LoseResponse', { name: 'ConnectionError' }, 'new'],
  ])('%s', async (effect, error, value) => {
    const { cluster, write, stored } = await faultyCluster()
    await cluster.inject({ effect, resource: 'configmaps', times: 1 })
    await expect(write('new')).rejects.toMatchObject(error)
    expect(await stored()).toBe(value)
    await write('again')
  })

  it('Delay and Hold keep a write from being committed', async () => {
    const { cluster, write, stored } = await faultyCluster()
    await cluster.inject({ effect: 'Delay', duration: '5s', times: 1 })
    const delayed = write('delayed')
    await cluster.advance('4s')
    expect(await stored()).toBe('value')
    await cluster.advance('2s')
    await delayed
    const hold = await cluster.inject({ effect: 'Hold' })
    const held = write('held')
    await hold.waitUntilFired()
    await cluster.advance('30s')
    expect(await stored()).toBe('delayed')
    await hold.release()
    await held
    expect([await stored(), hold.fired]).toEqual(['held', 1])
  })

  it('CompetingWrite makes an update conflict, and survives a patch', async () => {
    const { cluster, maps } = await faultyCluster()
    await cluster.inject({ effect: 'CompetingWrite', verbs: ['update'] })
    for (let attempt = 0; attempt < 2; attempt++)
      await expect(maps.update(await maps.get('default', 'a'))).rejects.toMatchObject({ code: 409 })
    await cluster.inject({ effect: 'CompetingWrite', verbs: ['patch'], patch: { data: { other: 'x' } } })
    expect((await maps.patch('default', 'a', { type: 'merge', body: { data: { key: 'y' } } })).data).toEqual({ key: 'y', other: 'x' })
  })

  it('LagWatch delays the events of an open watch in order', async () => {
    const { cluster, write } = await faultyCluster()
    const seen = follow(cluster)
    await cluster.settle()
    const lag = await cluster.inject({ effect: 'LagWatch', duration: '10s' })
    await write('1')
    await cluster.advance('6s')
    await write('2')
    await cluster.advance('6s')
    expect(seen).toEqual(['ADDED value', 'MODIFIED 1'])
    await lag.release()
    await write('3')
    await cluster.settle()
    expect(seen.slice(2)).toEqual(['MODIFIED 2', 'MODIFIED 3'])
  })

  it.each<[FaultRuleSpec['effect'], string]>([
    ['CloseWatch', 'closed'],
    ['ExpireWatch', 'error 410'],
  ])('%s ends an open watch without its held events, and spares the next one', async (effect, end) => {
    const { cluster, write } = await faultyCluster()
    const seen = follow(cluster)
    await cluster.settle()
    await cluster.inject({ effect: 'LagWatch', times: 1 })
    await write('missed')
    await cluster.inject({ effect })
    const next = follow(cluster)
    await cluster.settle()
    expect([seen, next]).toEqual([['ADDED value', end], ['ADDED missed']])
  })

  it('LoseLease ends a leadership', async () => {
    const { cluster } = await faultyCluster()
    const { client, clock } = cluster
    const election = electLeader({
      client,
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      namespace: 'default',
      name: 'lock',
      identity: 'me',
      onLeading: () => undefined,
    })
    await cluster.advance('5s')
    expect(election.isLeader).toBe(true)
    await cluster.inject({ effect: 'LoseLease', name: 'lock' })
    await cluster.advance('12s')
    expect(await election.ended).toBe('lost')
  })
})

describe('selection', () => {
  it('counts the nth request across API servers', async () => {
    const { cluster, outcome } = await faultyCluster({ controlPlanes: 2 })
    await cluster.inject({ effect: 'InternalError', userAgent: 'operator/', nth: 2, times: 2 })
    const outcomes = [await outcome(), await outcome()]
    await cluster.kill('cp-1')
    expect([...outcomes, await outcome(), await outcome()]).toEqual([200, 500, 500, 200])
  })

  it('picks the same share for the same seed', async () => {
    const { cluster, outcome } = await faultyCluster()
    const pattern = async (seed: number) => {
      const fault = await cluster.inject({ effect: 'InternalError', share: 0.25, seed })
      const outcomes = []
      for (let request = 0; request < 100; request++) outcomes.push(await outcome())
      await fault.release()
      expect(fault.fired).toSatisfy((fired: number) => fired > 10 && fired < 40)
      return outcomes.join()
    }
    expect(new Set([await pattern(1), await pattern(1), await pattern(2)]).size).toBe(2)
  })

  it('matches a create by the name in its body, and spares the controllers unless it names them', async () => {
    const { cluster, maps } = await faultyCluster()
    await cluster.inject({ effect: 'Forbidden', verbs: ['create'], name: 'b' })
    await maps.create({ metadata: { namespace: 'default', name: 'c' } })
    await expect(maps.create({ metadata: { namespace: 'default', name: 'b' } })).rejects.toThrow('injected by FaultRule fault-1')
    await cluster.inject({ effect: 'InternalError', resource: 'pods' }, { optional: true })
    const named = await cluster.inject({ effect: 'InternalError', resource: 'pods', user: 'system:kube-scheduler', times: 1 })
    await cluster.apply(deployment('web'))
    await cluster.waitFor('deploy/web', { status: { readyReplicas: 2 } })
    expect(named.fired).toBe(1)
  })
})

it('rejects a rule that the API could not produce, or that has a typo', async () => {
  const { cluster } = await faultyCluster()
  const inject = (rule: object) => cluster.inject(rule as FaultRuleSpec)
  await expect(inject({ effect: 'Conflict', verbs: ['get'] })).rejects.toThrow(
    'Conflict applies only to these verbs: update, patch, delete',
  )
  await expect(inject({ effect: 'Delay' })).rejects.toThrow('needs a duration')
  await expect(inject({ effect: 'Drop', verb: 'get' })).rejects.toThrow('unknown field "spec.verb"')
  await expect(inject({ effect: 'Drop', resource: 'ConfigMap' })).rejects.toThrow('spec.resource')
})

it('reports a rule that never fired, and stops although another holds a request', async () => {
  const cluster = await startCluster({ faults: true, clock: new VirtualClock() })
  const hold = await cluster.inject({ effect: 'Hold', user: 'system:nodes' })
  await cluster.advance('11s')
  await cluster.inject({ effect: 'Drop', resource: 'configmap' })
  expect(hold.fired).toBeGreaterThan(0)
  await expect(cluster.stop()).rejects.toThrow(/never fired:\n {2}fault-2 .*"configmap"} matched 0 requests and fired on 0\nThe test/)
})

it('exists only on request, and only for users with permission', async () => {
  const plain = await testCluster()
  await expect(plain.client.resource(faultRules).list()).rejects.toMatchObject({ code: 404 })
  await expect(plain.inject({ effect: 'Drop' })).rejects.toThrow('Pass { faults: true }')
  const { cluster } = await faultyCluster()
  const rules = cluster.clientAs({ name: 'alice', groups: ['system:authenticated'] }).resource(faultRules)
  await expect(rules.create({ metadata: { name: 'a' }, spec: { effect: 'Drop' } })).rejects.toMatchObject({ code: 403 })
})
