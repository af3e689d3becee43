import { describe, expect, test } from 'vitest'
import { encodeProtobuf } from '../../../../api/codec/protobuf.js'
import { kindSchema } from '../../../../api/schema/schema.js'
import { etcdPod } from '../../../../manifests/etcd.js'
import { manifestText } from '../../../../manifests/static-pod.js'
import { recoveryKey, reinstatementKey, replacementKey } from '../../../../storage/etcd/fence/records.js'
import { collectBundle } from '../../../bundle/record.js'
import { diagnoseBundle } from '../../../bundle/replay.js'
import { diagnoseHosts, fakeHost } from '../../../testdata/fake-view.js'
import { machines } from '../../machines.js'
import { manifestPathOf } from '../manifests.js'
import { etcdMembers } from './members.js'

/** Times are seconds after the restore began. It ended 10 seconds later. */
const msAt = (seconds) => Date.UTC(2026, 0, 1, 12) + seconds * 1000
const at = (seconds) => new Date(msAt(seconds)).toISOString().replace('.000', '')
const urlOf = (host, port = 2379) => `https://10.0.0.${host}:${port}`
const memberOf = (host, ID = `${host}`) => ({ ID, name: `cp-${host}`, peerURLs: [urlOf(host, 2380)], clientURLs: [urlOf(host)] })

const object = (name, ...managedFields) => [
  `/registry/${name}`,
  JSON.stringify({ metadata: { creationTimestamp: at(-9000), managedFields }, data: { note: 'planted-value' } }),
]
const written = (name, seconds, manager = 'kubectl', subresource) => object(name, { manager, subresource, time: at(seconds) })
const secret = (name) => [`/registry/secrets/${name}`, 'planted-secret']
const lease = (name, renewed, acquired) => [
  `/registry/leases/kube-system/${name}`,
  JSON.stringify({ metadata: {}, spec: { renewTime: at(renewed), acquireTime: acquired === undefined ? undefined : at(acquired) } }),
]
const record = (key, value) => [key, JSON.stringify(value)]
const uid = '11111111-1111-1111-1111-111111111111'
const backup = [
  ['/registry/namespaces/kube-system', JSON.stringify({ metadata: { uid, creationTimestamp: at(-9000) } })],
  written('configmaps/shop/old', -8000),
]
const recovery = record(recoveryKey, {
  clusterId: '8',
  timeMs: msAt(10),
  replaced: [],
  formerEndpoints: [1, 2, 3].map((host) => urlOf(host)),
})
const fence = record(replacementKey, { clusterId: '7', successorId: '8', endpoint: urlOf(3) })

/** Serves a range request from the entries, which are in the order of their revisions. */
function range(entries, { key, range_end: end, limit = 1, sort_order: order, keys_only: isKeysOnly }) {
  const kvs = entries
    .map(([name, value], index) => ({ name, key: btoa(name), mod_revision: `${index + 1}`, value: Buffer.from(value).toString('base64') }))
    .filter(({ name }) => (end ? name >= atob(key) && name < atob(end) : name === atob(key)))
    .map(({ name: _, ...kv }) => (isKeysOnly ? { ...kv, value: undefined } : kv))
  return { header: {}, kvs: (order === 'DESCEND' ? kvs.reverse() : kvs).slice(0, limit), more: kvs.length > limit }
}

/** Returns the hosts cp-1 to cp-3 after a restore on cp-3, and the responses that they have sent. */
function restoredLab({
  fenced = [],
  restored = [recovery],
  hasSnapFile = true,
  started = 200,
  status = {},
  third = {},
  isReadable = true,
}) {
  const old = { clusterId: '7', members: [1, 2, 3].map((host) => memberOf(host)), entries: [...backup, ...fenced, fence], status }
  const next = { clusterId: '8', members: [memberOf(3, '9')], entries: [...backup, ...restored] }
  const sent = []
  function respond(argv) {
    const host = Number(/10\.0\.0\.(\d):2379\/v3/.exec(argv.at(-1))?.[1])
    if (!host || (host === 3 && third.isOn === false)) return { code: host ? 7 : 127, stdout: '', stderr: '' }
    const { clusterId, members, entries, status: more } = host === 3 ? next : old
    const body = JSON.parse(argv[argv.indexOf('--data') + 1])
    if (body.sort_order && !isReadable) return { code: 22, stdout: '', stderr: '' }
    const own = { header: { cluster_id: clusterId, member_id: host === 3 ? '9' : `${host}` }, leader: members[0].ID, ...more }
    const stdout = (body.key ? [range(entries, body)] : [own, { members }]).map((each) => JSON.stringify(each)).join('\n')
    sent.push(stdout)
    return { code: 0, stdout, stderr: '' }
  }
  const hosts = [1, 2, 3].map((number) => {
    const [name, peerUrl] = [`cp-${number}`, urlOf(number, 2380)]
    const addresses = {
      name,
      peerUrl,
      clientUrl: urlOf(number),
      localClientUrls: [],
      metricsPort: 2381,
      initialCluster: [{ name, peerUrl }],
    }
    const pod = etcdPod({ ...addresses, pki: '/pki', dataDir: '/var/lib/etcd', version: { text: '3.6.8', major: 3, minor: 6, patch: 8 } })
    const files = { [manifestPathOf('etcd')]: manifestText(pod), '/var/lib/etcd/member/snap/1-1.snap': hasSnapFile ? '' : undefined }
    const host = fakeHost(name, { files }, { address: `10.0.0.${number}`, components: [{ name: 'etcd', isServing: true, message: '' }] })
    const list = async (path) =>
      (await host.view.list(path)).map((entry) => ({ ...entry, modifiedMs: msAt(entry.name === 'member' ? started : 0) }))
    return { ...host, view: { ...host.view, list, run: async (argv) => respond(argv) }, ...(number === 3 ? third : {}) }
  })
  return { hosts, sent }
}

const causesIn = async (hosts) => (await diagnoseHosts([machines, etcdMembers], hosts, { cluster: 'dev' })).causes
const causesOf = (setup) => causesIn(restoredLab(setup).hosts)

/** The quorum was lost a minute before the restore. */
const stopped = [written('configmaps/shop/lost', -90), lease('cp-3', -62), lease('kube-scheduler', -60, -7000)]
/** The old members returned before the restored one, and elected a new scheduler. */
const returned = (...writes) => [...stopped.slice(0, 2), ...writes, lease('kube-scheduler', 400, 300)]
const restartedPods = (count) => Array.from({ length: count }, (_, index) => written(`pods/shop/web-${index}`, 320, 'kubelet', 'status'))
const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'new', creationTimestamp: at(350) } }
const inProtobuf = ['/registry/configmaps/shop/new', encodeProtobuf(kindSchema({ group: '', version: 'v1', kind: 'ConfigMap' }), configMap)]

test.each([
  ['stopped before the restore', { fenced: stopped }],
  ['lost its members seconds before the restore', { fenced: [lease('kube-scheduler', -2, -7000)] }],
  ['kept its members, but stopped serving before the restore', { fenced: [lease('kube-scheduler', -10, -7000)], started: -7000 }],
  ['stopped before a restore that left no record', { fenced: stopped, restored: [] }],
  ['stopped before a restore that left only its record', { fenced: stopped, hasSnapFile: false }],
  [
    'has only heartbeats since',
    { fenced: returned(written('events/shop/a', 350), written('minions/cp-1', 350), ['/registry/masterleases/a', '']) },
  ],
  [
    'has only writes of its components since',
    { fenced: returned(...restartedPods(5), written('pods/shop/b', 350, 'kube-controller-manager')) },
  ],
  ['has resumed a Lease after a reboot', { fenced: returned(lease('apiserver-cp-1', 390, -7000)) }],
  ['has a Secret from before the restore', { fenced: [secret('shop/login'), ...returned()] }],
  ['has more old objects than are read', { fenced: [...restartedPods(50), ...returned()] }],
  ['has no write that the restored cluster lacks', { fenced: [], restored: [], hasSnapFile: false }],
  ['cannot be read and has no quorum', { fenced: stopped, isReadable: false, status: { leader: '0' } }],
])('the old members rejoin if their cluster %s', async (_, setup) => {
  expect(await causesOf(setup)).toMatchObject([{ commands: [1, 2].map((host) => expect.stringMatching(`ssh cp-${host} .* rejoin`)) }])
})

const wrote = 'accepted writes after the restore'
const served = 'still had its quorum and was serving'
const unclear = 'served after the restore, and may have accepted writes'
const unknown = 'has a quorum, and may have accepted writes after the restore'

test.each([
  ['accepted a write', wrote, { fenced: returned(written('configmaps/shop/new', 350)) }],
  ['accepted a write in protobuf', wrote, { fenced: returned(inProtobuf) }],
  ['accepted a write, and has lost its quorum', wrote, { fenced: returned(written('widgets.io/a', 350)), status: { leader: '0' } }],
  ['accepted a write after a restore that left no record', wrote, { fenced: returned(written('configmaps/shop/new', 350)), restored: [] }],
  [
    'scaled a workload',
    wrote,
    { fenced: returned(object('deployments/shop/web', { subresource: 'scale' }, { subresource: 'status', time: at(350) })) },
  ],
  ['kept its members, and renewed a Lease shortly before', served, { fenced: [lease('cp-1', -8)], started: -7000 }],
  ['has restarted, but renewed a Lease as the restore began', served, { fenced: [lease('kube-scheduler', 0, -7000)] }],
  ['served until the fence', served, { fenced: [lease('cp-1', 6)] }],
  ['served until the fence of a restore that left only its record', served, { fenced: [lease('cp-1', 6)], hasSnapFile: false }],
  ['kept its leader behind a partition', served, { fenced: [lease('kube-scheduler', 400, -7000)] }],
  ['wrote a Secret that may be newer', unclear, { fenced: returned(secret('shop/login')) }],
  ['wrote more than is read', unclear, { fenced: returned(...restartedPods(50)) }],
  ['cannot be read', unknown, { fenced: stopped, isReadable: false }],
  ['is too large to read', unknown, { fenced: stopped, status: { dbSizeInUse: `${2 ** 30}` } }],
  ['has its own writes, and nothing dates the restore', unknown, { fenced: stopped, restored: [], hasSnapFile: false }],
])('the doctor does not choose if the fenced cluster %s', async (_, why, setup) => {
  expect(await causesOf(setup)).toMatchObject([{ cause: expect.stringMatching(`, but the fenced cluster ${why}$`), commands: [] }])
})

describe('a choice', () => {
  const setup = {
    fenced: returned(written('configmaps/shop/new', 350), secret('kube-system/bootstrap-token-abc123'), ...restartedPods(2)),
    restored: [recovery, written('deployments/shop/web', 500), lease('kube-scheduler', 600, 30)],
  }

  test("shows both sides' last writes and both ways forward, and reads no Secret", async () => {
    const { hosts, sent } = restoredLab(setup)
    const [{ evidence, advice }] = await causesIn(hosts)
    expect(evidence.slice(2)).toEqual([
      `the restore took place at about ${at(0)}`,
      `the fenced cluster last renewed a Lease at ${at(400)}`,
      'the fenced cluster wrote secrets/kube-system/bootstrap-token-abc123 at an unknown time',
      `the fenced cluster wrote configmaps/shop/new at ${at(350)}`,
      `the fenced cluster wrote configmaps/shop/lost at ${at(-90)}`,
      `the fenced cluster wrote configmaps/shop/old at ${at(-8000)}`,
      `the fenced cluster wrote pods/shop/web-1 at ${at(-9000)}`,
      `the restored cluster last renewed a Lease at ${at(600)}`,
      `the restored cluster wrote deployments/shop/web at ${at(500)}`,
      `the restored cluster wrote configmaps/shop/old at ${at(-8000)}`,
      `the restored cluster wrote namespaces/kube-system at ${at(-9000)}`,
    ])
    expect(advice).toContain(`run \`quorate etcd rejoin --endpoints ${urlOf(3)}\` on cp-1, cp-2`)
    expect(advice).toMatch(/`quorate etcd unfence` on cp-1 .* then `quorate etcd rejoin --endpoints https:..10.0.0.1:2379` on cp-3/)
    expect(storedIn(sent.join())).not.toContain('planted-secret')
  })

  test('replays from a bundle that has no values', async () => {
    const { bundle, diagnosis } = await collectBundle('dev', { machines: { hosts: restoredLab(setup).hosts, shared: [] } }, { nowMs: 0 })
    const [live, replayed] = [diagnosis, await diagnoseBundle(bundle, 'file')].map(({ causes }) => causes[0])
    const withoutToken = ({ evidence }) => evidence.filter((line) => !line.includes('bootstrap-token'))
    expect([replayed.cause, replayed.advice, withoutToken(replayed)]).toEqual([live.cause, live.advice, withoutToken(live)])
    const stored = storedIn(JSON.stringify(bundle))
    expect(stored).toContain('configmaps/shop/new')
    expect(stored).not.toMatch(/planted|abc123/)
  })

  test('is left open by a bundle of a release that did not read the writes', async () => {
    const { bundle } = await collectBundle('dev', { machines: { hosts: restoredLab(setup).hosts, shared: [] } }, { nowMs: 0 })
    const calls = Object.fromEntries(Object.entries(bundle.calls).filter(([key]) => !key.includes('DESCEND')))
    const [cause] = (await diagnoseBundle({ ...bundle, calls }, 'file')).causes
    expect(cause).toMatchObject({ cause: expect.stringContaining(unknown), commands: [] })
  })

  test('includes a restored cluster on a host that the doctor cannot inspect', async () => {
    const fenced = [lease('kube-scheduler', 400, -7000)]
    const { hosts } = restoredLab({ fenced })
    const [{ cause }] = await causesIn(hosts.slice(0, 2))
    expect(cause).toContain(served)
  })

  test('offers to start the restored host or to lift the fence if that host does not respond', async () => {
    const [first] = await causesOf({ fenced: stopped, third: { isOn: false, view: undefined, startCommand: 'quorate start cp-3' } })
    expect(first).toMatchObject({
      cause: expect.stringContaining(`but the cluster that replaced it, at ${urlOf(3)}, does not respond`),
      advice: expect.stringMatching(/`quorate start cp-3`.*`quorate etcd unfence --force` on cp-1/),
      evidence: expect.arrayContaining([`the fenced cluster wrote configmaps/shop/lost at ${at(-90)}`]),
      commands: [],
    })
  })
})

describe('after an unfence', () => {
  const inUse = [written('configmaps/shop/new', 350), lease('kube-scheduler', 400, -7000)]
  const restored = [recovery, ...inUse, record(replacementKey, { clusterId: '8', successorId: '7', endpoint: urlOf(1), round: 1 })]

  test('the rejected host rejoins, also in a bundle', async () => {
    const { hosts } = restoredLab({ fenced: [record(reinstatementKey, { clusterId: '7', round: 1, replaced: ['8'] })], restored })
    const { bundle, diagnosis } = await collectBundle('dev', { machines: { hosts, shared: [], cluster: 'dev' } }, { nowMs: 0 })
    for (const { causes } of [diagnosis, await diagnoseBundle(bundle, 'file')])
      expect(causes[0]).toMatchObject({
        cause: expect.stringMatching(/unfence has rejected the etcd cluster of cp-3$/),
        commands: [expect.stringMatching(/ssh cp-3 .* rejoin --endpoints https:..10.0.0.1:2379/)],
      })
  })

  test('that was interrupted, the operator chooses again', async () => {
    const [first] = await causesOf({ fenced: stopped, restored })
    expect(first).toMatchObject({
      cause: expect.stringContaining('each cluster is fenced'),
      evidence: expect.arrayContaining([`the cluster on cp-3 wrote configmaps/shop/new at ${at(350)}`]),
      commands: [],
    })
  })
})

/** Decodes the keys and values in responses of etcd's gateway. */
const storedIn = (text) => [...text.matchAll(/(?:key|value)\\?":\\?"([\w+/=]*)/g)].map(([, base64]) => atob(base64)).join('\n')
