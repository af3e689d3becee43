import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { ClusterRole, ClusterRoleBinding } from '../../api/types/rbac-v1.js'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { FakeAccess } from '../testdata/fake-access.js'
import { fakeStore } from '../testdata/fake-store.js'
import { publishAuthenticationInfo } from './authentication-info.js'
import { bootstrap } from './bootstrap.js'
import { endpointReconciler } from './endpoint-reconciler.js'
import { identityLeaseHook } from './identity-lease.js'
import { ensureKubernetesService, ensureServiceCidr } from './kubernetes-service.js'
import { bootstrapSets, namespaceSet } from './objects.js'
import { legacyTokenTracking } from './legacy-token-tracking.js'
import { endpointSlicesOf, endpointsOf, formatServer, parseServer } from './server-endpoints.js'

const count = bootstrapSets.reduce((sum, set) => sum + set.objects.length, namespaceSet.objects.length)

describe('bootstrap', () => {
  it('writes every default object once, however many servers start', async () => {
    const access = new FakeAccess()
    await Promise.all([1, 2, 3].map(() => bootstrap(access, silentLogger)))
    expect(access.writes).toHaveLength(count)
    expect(new Set(access.writes.map(({ verb }) => verb))).toEqual(new Set(['create']))
    await bootstrap(access, silentLogger)
    expect(access.writes).toHaveLength(count)
  })

  it('repairs default roles and bindings but keeps user additions', async () => {
    const access = new FakeAccess()
    await bootstrap(access, silentLogger)
    const roles = access.client.resource<ClusterRole>(resources.clusterRoles)
    const role = await roles.get('', 'system:kube-scheduler')
    const extra = { apiGroups: ['example.com'], resources: ['widgets'], verbs: ['get'] }
    await roles.update({ ...role, rules: [...(role.rules ?? []).slice(1), extra] })
    const bindings = access.client.resource<ClusterRoleBinding>(resources.clusterRoleBindings)
    const binding = await bindings.get('', 'system:kube-scheduler')
    await bindings.update({ ...binding, subjects: [{ kind: 'User', name: 'jane' }] })
    const other = await bindings.get('', 'system:node-proxier')
    await bindings.update({ ...other, roleRef: { ...other.roleRef, name: 'view' } })

    await bootstrap(access, silentLogger)
    const repaired = await roles.get('', 'system:kube-scheduler')
    expect(repaired.rules).toContainEqual(role.rules?.[0])
    expect(repaired.rules).toContainEqual(extra)
    expect((await bindings.get('', 'system:kube-scheduler')).subjects?.map(({ name }) => name)).toEqual(['jane', 'system:kube-scheduler'])
    expect((await bindings.get('', 'system:node-proxier')).roleRef.name).toBe('system:node-proxier')
  })

  it('skips a role whose autoupdate annotation is false', async () => {
    const access = new FakeAccess()
    await bootstrap(access, silentLogger)
    const roles = access.client.resource<ClusterRole>(resources.clusterRoles)
    const role = await roles.get('', 'system:kube-scheduler')
    const annotations = { 'rbac.authorization.kubernetes.io/autoupdate': 'false' }
    await roles.update({ ...role, metadata: { ...role.metadata, annotations }, rules: [] })
    const writes = access.writes.length
    await bootstrap(access, silentLogger)
    expect(access.writes).toHaveLength(writes)
  })
})

describe('the kubernetes Service', () => {
  const options = { cidrs: ['10.96.0.0/12'], port: 6443, clock: new VirtualClock(), signal: new AbortController().signal }

  it('has the first address of the range and its ServiceCIDR', async () => {
    const access = new FakeAccess()
    await Promise.all([ensureKubernetesService(access, options), ensureKubernetesService(access, options)])
    await ensureServiceCidr(access, options)
    await ensureServiceCidr(access, options)
    expect(access.lister(resources.services).get('default/kubernetes')).toMatchObject({
      spec: { clusterIP: '10.96.0.1', type: 'ClusterIP' },
    })
    expect(access.lister(resources.serviceCidrs).get('kubernetes')).toMatchObject({
      spec: { cidrs: ['10.96.0.0/12'] },
      status: { conditions: [{ type: 'Ready', status: 'True' }] },
    })
  })

  it('publishes the authentication settings and keeps the CAs of other servers', async () => {
    const access = new FakeAccess()
    const pem = (text: string) => `-----BEGIN CERTIFICATE-----\n${btoa(text)}\n-----END CERTIFICATE-----\n`
    await publishAuthenticationInfo(access, { clientCa: pem('A') })
    await publishAuthenticationInfo(access, { clientCa: pem('B') })
    const found = access.lister(resources.configMaps).get('kube-system/extension-apiserver-authentication')
    expect(found).toMatchObject({ data: { 'client-ca-file': pem('A') + pem('B') } })
    const writes = access.writes.length
    await publishAuthenticationInfo(access, { clientCa: pem('A') })
    expect(access.writes).toHaveLength(writes)
  })
})

describe('legacy tokens', () => {
  it('have a tracking start date that changes only if it is invalid or deleted', async () => {
    const [access, clock] = [new FakeAccess(), new VirtualClock()]
    const maps = access.client.resource<ConfigMap>(resources.configMaps)
    const since = () => access.lister<ConfigMap>(resources.configMaps).get(`kube-system/${name}`)?.data?.['since']
    const name = 'kube-apiserver-legacy-service-account-token-tracking'
    await legacyTokenTracking({ access, clock, logger: silentLogger }).start(new AbortController().signal)
    expect(since()).toBe('2026-01-01')
    await clock.advance(24 * 3600_000)
    await maps.update({ ...(await maps.get('kube-system', name)), data: { since: '2026-01-01', more: 'x' } })
    expect(since()).toBe('2026-01-01')
    await maps.update({ ...(await maps.get('kube-system', name)), data: { since: 'always' } })
    expect(since()).toBe('2026-01-02')
    await maps.delete('kube-system', name)
    expect(since()).toBe('2026-01-02')
  })
})

describe('the identity lease', () => {
  it('is renewed every ten seconds and released on stop', async () => {
    const [access, clock] = [new FakeAccess(), new VirtualClock()]
    const hook = identityLeaseHook({ access, clock, logger: silentLogger, identity: 'apiserver-cp-1', hostname: 'cp-1' })
    await hook.start(new AbortController().signal)
    const lease = () => access.lister(resources.leases).get('kube-system/apiserver-cp-1') as { spec?: { renewTime?: string } } | undefined
    expect(lease()).toMatchObject({ spec: { holderIdentity: 'apiserver-cp-1', renewTime: '2026-01-01T00:00:00.000000Z' } })
    await clock.advance(10_000)
    expect(lease()?.spec?.renewTime).toBe('2026-01-01T00:00:10.000000Z')
    await hook.stop?.()
    expect(lease()).toBeUndefined()
  })
})

describe('endpoints of the API servers', () => {
  it('have a subset and a slice for each port', () => {
    const servers = [
      { ip: '192.0.2.1', port: 6444 },
      { ip: '192.0.2.1', port: 6443 },
      { ip: '10.0.0.2', port: 6443 },
    ]
    expect(endpointsOf(servers)).toMatchObject({
      subsets: [
        { addresses: [{ ip: '10.0.0.2' }, { ip: '192.0.2.1' }], ports: [{ port: 6443 }] },
        { addresses: [{ ip: '192.0.2.1' }], ports: [{ port: 6444 }] },
      ],
    })
    expect(endpointSlicesOf(servers).map(({ metadata, endpoints }) => [metadata.name, endpoints?.length])).toEqual([
      ['kubernetes', 2],
      ['kubernetes-6444-ipv4', 1],
    ])
  })

  it('round-trip IPv4 and IPv6 server addresses', () => {
    for (const server of [
      { ip: '10.0.0.1', port: 6443 },
      { ip: 'fd00::1', port: 6443 },
    ])
      expect(parseServer(formatServer(server))).toEqual(server)
  })

  it('drop a crashed server when its lease expires, and a stopping server immediately', async () => {
    const [access, store, clock] = [new FakeAccess(), fakeStore(), new VirtualClock()]
    const start = async (port: number) => {
      const reconciler = endpointReconciler({ access, store, clock, logger: silentLogger, self: { ip: '192.0.2.1', port } })
      await reconciler.start()
      return reconciler
    }
    const ports = () => {
      const found = access.lister(resources.endpoints).get('default/kubernetes') as
        | (KubeObject & { subsets?: { ports: { port: number }[] }[] })
        | undefined
      return found?.subsets?.map((subset) => subset.ports[0]?.port)
    }
    const one = await start(6443)
    const two = await start(6444)
    const three = await start(6445)
    expect(ports()).toEqual([6443, 6444, 6445])
    expect(access.lister(resources.endpointSlices).list('default')).toHaveLength(3)

    await two.stop({ crash: true })
    store.endLease('2')
    await clock.advance(1)
    expect(ports()).toEqual([6443, 6445])
    expect(access.lister(resources.endpointSlices).list('default')).toHaveLength(2)

    await clock.advance(11_000)
    expect(ports()).toEqual([6443, 6445])
    await three.stop()
    expect(ports()).toEqual([6443])
    await one.stop()
    expect(ports()).toBeUndefined()
  })

  it('add a server that started with a read-only store once writes succeed', async () => {
    const [access, store, clock] = [new FakeAccess(), fakeStore(), new VirtualClock()]
    const grant = store.grantLease.bind(store)
    store.grantLease = () => Promise.reject(new Error('database space exceeded'))
    const self = { ip: '192.0.2.1', port: 6443 }
    const reconciler = endpointReconciler({ access, store, clock, logger: silentLogger, self })
    await reconciler.start()
    const listed = () => access.lister(resources.endpoints).get('default/kubernetes')
    expect(listed()).not.toMatchObject({ subsets: expect.anything() })
    store.grantLease = grant
    await clock.advance(500)
    expect(listed()).toMatchObject({ subsets: [{ addresses: [{ ip: '192.0.2.1' }] }] })
    await reconciler.stop()
  })
})
