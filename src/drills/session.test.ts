import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { seededRandom } from '../base/random.js'
import { resources } from '../client/resources.js'
import { capabilitiesOf } from '../local/capabilities.js'
import { chooseDrill } from './choose.js'
import { standstill } from './cluster/processes.js'
import { warehouse } from './cluster/warehouse.js'
import { drills } from './drills.js'
import { cart } from './network/cart.js'
import { DrillRecord } from './record.js'
import { checkDrill, endDrill, nextHint, type DrillSession, runningDrill, startDrill } from './session.js'
import { type Rehearsal, startRehearsal } from './testdata/rehearse.js'
import { storefinder } from './troubleshooting/storefinder.js'
import { payments } from './workloads/payments.js'

const directory = mkdtempSync(join(tmpdir(), 'quorate-drills-'))
let rehearsal: Rehearsal
let session: DrillSession
beforeAll(async () => {
  rehearsal = await startRehearsal()
  await rehearsal.clock.advance(10_000)
  const { client, clock, cluster } = rehearsal.contextOf(cart)
  session = { client, clock, cluster, record: new DrillRecord(directory) }
})
afterAll(async () => {
  await rehearsal.stop()
  rmSync(directory, { recursive: true })
})

test('a drill fails its check until it is fixed, and is then recorded as done and cleaned up', async () => {
  const { client, record } = session
  await rehearsal.during(startDrill(session, cart))
  await expect(startDrill(session, payments)).rejects.toMatchObject({ code: 'DrillRunning' })
  expect([nextHint(session), nextHint(session)]).toEqual(cart.hints.slice(0, 2))
  expect((await rehearsal.during(checkDrill(session))).faults).toEqual(['connections to Service cart are refused'])
  await client.resource(resources.services).patch('drill-cart', 'cart', { type: 'merge', body: { spec: { selector: { app: 'cart' } } } })
  expect(await rehearsal.during(checkDrill(session))).toMatchObject({ drill: { id: 'cart' }, faults: [] })
  expect(record.done()).toMatchObject({ cart: { hints: 2 } })
  expect(record.running()).toBeUndefined()
  await expect(endDrill(session)).rejects.toMatchObject({ code: 'NoDrill' })
})

test('an existing namespace is left alone', async () => {
  const namespaces = session.client.resource(resources.namespaces)
  await namespaces.create({ metadata: { name: 'drill-payments' } })
  await expect(rehearsal.during(startDrill(session, payments))).rejects.toMatchObject({ code: 'NamespaceTaken' })
  expect(session.record.running()).toBeUndefined()
  expect((await namespaces.get('', 'drill-payments')).metadata.deletionTimestamp).toBeUndefined()
})

test('a drill that needs hosts is rejected with the command that creates a lab', async () => {
  await expect(startDrill(session, storefinder)).rejects.toMatchObject({
    code: 'DrillUnfit',
    remedy: expect.stringContaining('`quorate up NAME --driver docker`'),
  })
})

test("a drill that needs hosts is rejected if it could change the user's mounted files", async () => {
  const nodes = [{ settings: { mounts: [{ source: '/srv/pki', target: '/etc/kubernetes/pki', readOnly: false }] } }]
  const cluster = { ...session.cluster, capabilities: capabilitiesOf.hosts, nodes } as unknown as DrillSession['cluster']

  await expect(startDrill({ ...session, cluster }, storefinder)).rejects.toThrow('it could change your files in /srv/pki')
})

test('a drill for empty hosts starts without an API server', async () => {
  const client = { ...session.client, raw: () => Promise.reject(new Error('no kubeconfig')) }
  const drill = { ...cart, runsOn: 'hosts', needsEmptyHosts: true, isClusterWide: true, inject: async () => undefined } as const
  const lab = { ...session, client, cluster: { ...session.cluster, capabilities: capabilitiesOf.hosts, isNoInit: true } } as const
  await expect(startDrill({ ...lab, client: session.client }, drill)).rejects.toThrow('already run a cluster')
  await startDrill(lab, drill)
  expect(session.record.running()?.id).toBe('cart')
  session.record.end()
})

test("a drill's texts use the cluster's own node names and directory", async () => {
  const node = (name: string) => ({ root: () => join(directory, name) })
  const cluster = { ...session.cluster, controlPlanes: ['kind-control-plane'], node, processes: ['store'], kill: async () => '' }
  await startDrill({ ...session, cluster }, standstill)
  expect(nextHint(session)).toContain('quorate logs kube-apiserver/kind-control-plane ')
  expect(runningDrill(session).drill.complaint).toContain(join(directory, 'NODE'))
  session.record.end()
})

test('a drill that needs a running worker leaves nothing behind if all are off', async () => {
  const cluster = { ...session.cluster, isOn: async () => false }
  await expect(rehearsal.during(startDrill({ ...session, cluster }, warehouse))).rejects.toMatchObject({ code: 'DrillUnfit' })
  expect(session.record.running()).toBeUndefined()
})

test('the chosen drill matches the filter, fits the cluster and is not done, and a seed repeats the choice', () => {
  const { cluster } = session
  const choose = (wishes: object, done: readonly string[] = [], seed = 1) =>
    chooseDrill(wishes, { cluster, done: new Set(done), random: seededRandom(seed) }).id
  expect(choose({ area: 'access', level: 3 })).toBe('bookkeeper')
  expect(choose({ domain: 'networking', level: 1 }, ['cart'])).toBe('selfservice')
  expect(choose({ area: 'access', level: 3 }, ['bookkeeper'])).toBe('bookkeeper')
  expect(choose({}, [], 7)).toBe(choose({}, [], 7))
  const others = drills.flatMap(({ id }) => (id === 'stock' ? [] : [id]))
  expect(choose({}, others)).toBe('stock')
  expect(() => choose({ area: 'cluster', level: 1 })).toThrow('no drill with that area, domain and level')
  expect(() => choose({ id: 'cat' })).toThrow('"cat"')
})

test('a drill cannot pass during its setup', async () => {
  const inject = () => expect(checkDrill(session)).rejects.toThrow('drill cart is still being set up')
  await rehearsal.during(startDrill(session, { ...cart, inject }))
  expect(session.record.running().isSettingUp).toBeUndefined()
  await rehearsal.during(endDrill(session))
})
