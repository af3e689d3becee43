import { afterEach, describe, expect, it } from 'vitest'
import type { Pod, Secret, ServiceAccount } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { cleanupActionOf, legacyTokenCleanerController } from './legacy-serviceaccount-token-cleaner.js'

const invalidSince = 'kubernetes.io/legacy-token-invalid-since'
const lastUsed = 'kubernetes.io/legacy-token-last-used'

describe('a generated token (KEP-2799)', () => {
  const horizonMs = Date.parse('2026-01-01T12:00:00Z')
  const old = '2020-01-01T00:00:00Z'
  it.each([
    ['is kept while it is new', '2026-01-01T12:00:00Z', {}, 'keep'],
    ['is invalidated if it was never used', old, {}, 'invalidate'],
    ['is invalidated if its last use is too old', old, { [lastUsed]: '2025-12-31' }, 'invalidate'],
    ['is kept if it was used recently', old, { [lastUsed]: '2026-01-01' }, 'keep'],
    ['is kept if its last-used label is invalid', old, { [lastUsed]: 'yesterday' }, 'keep'],
    ['is kept for another period after invalidation', old, { [invalidSince]: '2026-01-01' }, 'keep'],
    ['is deleted after that period', old, { [invalidSince]: '2025-12-31' }, 'delete'],
    ['is invalidated again if its invalid-since label is malformed', old, { [invalidSince]: 'x' }, 'invalidate'],
  ])('%s', (_, creationTimestamp, labels, fate) => {
    expect(cleanupActionOf({ metadata: { name: 's', creationTimestamp, labels } }, horizonMs)).toBe(fate)
  })
})

describe('legacy-serviceaccount-token-cleaner-controller', () => {
  let running: TestControllers | undefined
  afterEach(() => running?.stop())

  it.each([
    ['skips manually created and mounted tokens', '2025-01-01', ['idle']],
    ['waits until usage has been tracked for long enough', '2026-01-01', []],
  ])('%s', async (_, since, wanted) => {
    const clock = new VirtualClock()
    running = await runTestControllers({
      controllers: [legacyTokenCleanerController(1000)],
      clock,
      async prepare(client) {
        const inDefault = (name: string) => ({ namespace: 'default', name })
        const accounts = client.resource<ServiceAccount>(resources.serviceAccounts)
        await accounts.create({ metadata: inDefault('default'), secrets: [{ name: 'idle' }, { name: 'mounted' }] })
        const annotations = { 'kubernetes.io/service-account.name': 'default' }
        for (const name of ['idle', 'mounted', 'asked-for'])
          await client
            .resource<Secret>(resources.secrets)
            .create({ metadata: { ...inDefault(name), annotations }, type: 'kubernetes.io/service-account-token' })
        const volumes = [{ name: 'v', secret: { secretName: 'mounted' } }]
        await client
          .resource<Pod>(resources.pods)
          .create({ metadata: inDefault('p'), spec: { containers: [{ name: 'c', image: 'i' }], volumes } } as Pod)
        const tracking = 'kube-apiserver-legacy-service-account-token-tracking'
        await client.resource(resources.configMaps).patch('kube-system', tracking, { type: 'merge', body: { data: { since } } })
        await clock.advance(2000)
      },
    })
    const { settled, list } = running
    await settled()
    const secrets = await list<Secret>(resources.secrets, 'default')
    expect(secrets.filter(({ metadata }) => metadata.labels?.[invalidSince]).map(({ metadata }) => metadata.name)).toEqual(wanted)
  })
})
