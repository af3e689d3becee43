import { describe, expect, test } from 'vitest'
import { namespaceRange } from '../../../../local/status/etcd-gateway.js'
import { collectBundle } from '../../../bundle/record.js'
import { diagnoseBundle } from '../../../bundle/replay.js'
import type { ClusterView } from '../../../reads/cluster-view.js'
import { takeSnapshot } from '../../../snapshot/snapshot.js'
import { diagnoseHosts } from '../../../testdata/fake-view.js'
import type { Host } from '../../host.js'
import { etcdMembers } from './members.js'
import { causesOn, changed, checks, cluster, controlPlane, memberOf, scheduler, type Setup, three } from '../testdata/hosts.js'

test('a lost quorum is one finding that says why each member is down', async () => {
  const leaderless = { members: three, status: { leader: '0' } }
  const off = { node: 'cp-2', isOn: false, components: [], startCommand: 'power-on cp-2' }
  const broken = controlPlane(3, {
    down: 'etcd',
    log: 'open server.pem: no such file',
    files: changed(3, 'etcd', 'server.crt', 'server.pem'),
  })
  expect(await causesOn(controlPlane(1, leaderless), off, broken)).toMatchObject([
    {
      cause: expect.stringMatching(
        /^etcd has lost quorum .1 of 3 members running but without a leader.*cp-3 sets --cert-file.*cp-2 is powered off$/,
      ),
      evidence: ['member cp-1 has no leader', 'cp-3: log: open server.pem: no such file', 'cp-2: its process is not running'],
      advice: expect.stringMatching(
        /Start the host. Only if too few members can return, run `quorate etcd recover --lost cp-2,cp-3` on cp-1/,
      ),
      commands: [expect.stringContaining('server.crt'), 'power-on cp-2'],
    },
  ])
})

describe('on a host that reaches no other member', () => {
  const silent = { '10.0.0.1:2379': { code: 28 }, '10.0.0.2:2379': { code: 28 } }
  const leases = { masterleases: '/registry/masterleases/10.0.0.1:6443\n/registry/masterleases/10.0.0.2\n' }
  const log = ['10.0.0.2:2380', '127.0.0.1:2379', '10.0.0.1:2380'].map((peer) => `dial tcp ${peer}: i/o timeout`).join('\n')
  const members = [
    ['has no leader', { members: three, status: { leader: '0' } }, 'cp-1,cp-2'],
    ['has restarted', { down: 'etcd', log }, '10.0.0.1,10.0.0.2'],
  ]
  const reportOn = async (setup, readiness, more) => {
    const host = controlPlane(3, { ...setup, programs: { ...silent, ...leases, '10.0.0.2:6443/readyz': readiness } })
    const running = host.components.map((component) => ({ ...component, isRunning: true }))
    const { causes } = await diagnoseHosts([etcdMembers], [{ ...host, components: running }], more)
    return causes.map(({ cause, remedy }) => `${cause}: ${remedy}`).join('\n')
  }

  test.each(members)('one command recovers a member that %s', async (_, setup, lost) => {
    const report = await reportOn(setup, '[-]etcd failed: reason withheld\n')
    expect(report.match(/`quorate etcd recover.*?` on cp-3/g)).toEqual([`\`quorate etcd recover --lost ${lost}\` on cp-3`])
  })

  test.each(members)('an API server that serves disproves a lost quorum if the member %s', async (_, setup) => {
    const api = await takeSnapshot({ list: async () => [], text: async () => ({ status: 200, body: '[+]etcd ok\n' }) })
    for (const report of [await reportOn(setup, '[+]etcd ok\n'), await reportOn(setup, { code: 28 }, { api })]) {
      expect(report).toContain('firewall')
      expect(report).not.toMatch(/quorum|recover/)
    }
  })

  test('a bundle replays the response of that API server', async () => {
    const programs = { ...silent, ...leases, '10.0.0.2:6443/readyz': '[+]etcd ok\n' }
    const hosts = [controlPlane(3, { members: three, status: { leader: '0' }, programs })]
    const { bundle } = await collectBundle('dev', { machines: { hosts, shared: [] } }, { nowMs: 0 })
    const causes = JSON.stringify((await diagnoseBundle(bundle, 'file')).causes)
    expect(causes).toContain('cp-3 is running but has no leader')
    expect(causes).not.toContain('lost quorum')
  })
})

test('a member that etcdctl restored beside a quorum can rejoin or take over', async () => {
  const own = { members: [{ ...memberOf(3), ID: '9' }], status: { header: { cluster_id: '8', member_id: '9' }, leader: '9' } }
  const [{ cause, remedy, commands }] = await causesOn(...cluster({ ...own, ...stored('a', '1') }, stored('a', '1')))
  expect(cause).toContain('the restored data on cp-3 is fenced')
  expect(remedy).toContain('`quorate etcd unfence` on cp-3')
  expect(commands.join()).toContain('member add cp-3')
})

test('a member that does not respond is stale only if its Node is gone', async () => {
  const hosts = [1, 2].map((number) => controlPlane(number, { members: three, programs: { '10.0.0.3:2379': { code: 7 } } }))
  const causesWith = async (...names: readonly string[]) => {
    const list = async ({ resource }: { resource: string }) => (resource === 'nodes' ? names.map((name) => ({ metadata: { name } })) : [])
    return (await diagnoseHosts(checks, hosts, { api: await takeSnapshot({ list } as unknown as ClusterView) })).causes
  }
  expect(await causesWith('cp-1', 'cp-2', 'cp-3')).toMatchObject([{ cause: 'etcd member cp-3 does not respond' }])
  expect(await causesWith('cp-1', 'cp-2')).toMatchObject([
    { commands: [expect.stringContaining('member list'), expect.stringMatching(/etcdctl .* member remove 3$/)] },
  ])
})

const uidOf = (digit: string) => [8, 4, 4, 4, 12].map((length) => digit.repeat(length)).join('-')

/** The responses of a member whose kube-system namespace has a UID of this digit. `count` is for kubeadm's ConfigMap. */
function stored(digit: string, count?: string, recovery?: object): Setup {
  const kvs = [{ key: namespaceRange.key, value: btoa(`${uidOf(digit)} private annotation`) }]
  if (recovery) kvs.push({ key: btoa('quorate_fencing/recovery'), value: btoa(JSON.stringify(recovery)) })
  return { programs: { '/v3/kv/range': JSON.stringify({ header: {}, kvs, count }) } }
}

test('a member that runs a cluster of its own rejoins only if it is known to have other data', async () => {
  const own = { members: [memberOf(3)], status: { leader: '3' } }
  const [stray] = await causesOn(...cluster({ ...own, ...stored('b') }, stored('a')))
  expect(stray?.cause).toContain('etcd on cp-3 runs a separate cluster')
  expect(stray?.commands.join()).toContain('member add cp-3')
  expect(await causesOn(...cluster(own))).toMatchObject([{ cause: expect.stringContaining('split into 2 clusters'), commands: [] }])
})

test('a failed join is not taken for a restore', async () => {
  const members = [memberOf(1), memberOf(2), { ID: '5', peerURLs: memberOf(3).peerURLs, isLearner: true }]
  const joining = controlPlane(3, { down: 'etcd', log: 'discovery failed: incompatible with current running cluster' })
  const causes = await causesOn(controlPlane(1, { members }), controlPlane(2, { members }), joining)
  expect(causes.map(({ cause }) => cause)).toEqual([
    expect.stringContaining('incompatible with current running cluster'),
    expect.stringContaining('has never started'),
  ])
})

describe('a restored member with a wrong peer URL', () => {
  const listed = { ...memberOf(1), peerURLs: ['http://localhost:2380'] }
  const restored = (...others) => controlPlane(1, { members: [listed, ...others], ...stored('a', '1') })
  const joining = controlPlane(2, { down: 'etcd', log: 'discovery failed: cannot fetch cluster info from peer urls' })
  const cause = 'etcd member cp-1 is registered with the peer URL http://localhost:2380, but listens at https://10.0.0.1:2380'

  test('is a risk while no host waits to join', async () => {
    expect(await causesOn(restored())).toMatchObject([{ cause, isRisk: true }])
  })

  test.each([
    ['was removed again', [], 'cp-2 cannot join the etcd cluster'],
    ['is still listed', [{ ID: '5', peerURLs: memberOf(2).peerURLs, isLearner: true }], 'has never started'],
  ])('is the only cause of a failed join whose learner %s', async (_, learners, effect) => {
    const causes = await causesOn(restored(...learners), joining)
    expect(causes).toMatchObject([{ cause, commands: [expect.stringContaining('member update 1 --peer-urls=https://10.0.0.1:2380')] }])
    expect(causes[0].isRisk).toBeUndefined()
    expect(causes[0].leadsTo).toContainEqual(expect.stringContaining(effect))
  })

  test('does not explain a failed join if another member has the right URL', async () => {
    const members = [listed, memberOf(3)]
    const causes = await causesOn(controlPlane(1, { members }), joining, controlPlane(3, { members }))
    expect(causes).toContainEqual(expect.objectContaining({ cause, leadsTo: [] }))
  })
})

describe('after a restore on cp-3', () => {
  const own = { members: [{ ...memberOf(3), ID: '9' }], status: { header: { cluster_id: '8', member_id: '9' }, leader: '9' } }
  const recovery = {
    clusterId: '8',
    timeMs: 600_000,
    replaced: [],
    formerEndpoints: [3, 1, 2].map((host) => `https://10.0.0.${host}:2379`),
  }
  const restored = controlPlane(3, { ...own, ...stored('a', '1', recovery) })
  const old = (number: number, setup: Setup = {}) => controlPlane(number, { members: three, ...stored('a', '1', recovery), ...setup })
  const off = (number: number): Host => ({
    ...old(number, { down: 'etcd' }),
    view: undefined,
    isOn: false,
    startCommand: `start cp-${number}`,
  })
  const paused = (number: number): Host => ({
    ...off(number),
    isOn: true,
    isolation: { how: 'paused', undoCommand: `resume cp-${number}` },
  })
  const cutOff: Host = { ...old(2, { down: 'etcd' }), isolation: { how: 'partitioned', undoCommand: 'heal' } }
  const unstarted = { ID: '5', peerURLs: memberOf(2).peerURLs, isLearner: true }
  const interrupted = controlPlane(3, { ...own, ...stored('a', '1', recovery), members: [...own.members, unstarted] })
  const causesIn = async (hosts: readonly Host[]) => (await diagnoseHosts(checks, hosts, { cluster: 'dev' })).causes
  const brief = (command: string) =>
    command.replace(/^quorate ssh (\S+) .* rejoin --endpoints https:..10.0.0.3:2379'$/, 'rejoin $1').replace(/^\((.*) \|\| true\)$/, '$1')

  test.each([
    ['start cp-1, rejoin cp-1, start cp-2, rejoin cp-2', [off(1), off(2), restored]],
    ['rejoin cp-2, start cp-1, rejoin cp-1', [off(1), old(2, { down: 'etcd', log: 'permanently removed from the cluster' }), restored]],
    ['rejoin cp-2, resume cp-1, rejoin cp-1', [paused(1), old(2), restored]],
    ['rejoin cp-1, rejoin cp-2', [old(1), old(2), restored]],
    ['heal, rejoin cp-2, start cp-1, rejoin cp-1, heal', [off(1), cutOff, restored]],
    ['rejoin cp-2, rejoin cp-1', [old(1), old(2, { down: 'etcd' }), interrupted]],
    ['resume cp-3', [off(1), off(2), paused(3)]],
    ['quorate up dev', [old(1, { status: { leader: '0' } }), off(2), off(3)]],
    ['start cp-3', [old(1), old(2), off(3)]],
    ['quorate up dev', [off(1), off(2), off(3)]],
  ])('the only commands are: %s', async (steps, hosts) => {
    expect((await causesIn(hosts)).flatMap(({ commands }) => commands.map(brief)).join(', ')).toBe(steps)
  })

  test('the split precedes a cause with more effects', async () => {
    const causes = await causesIn([
      old(1),
      old(2),
      { ...paused(4), components: [{ name: scheduler, isServing: false, message: '' }] },
      restored,
    ])
    expect(causes.map(({ cause }) => cause)).toEqual([expect.stringMatching(/^etcd is split/), 'host cp-4 is paused'])
  })

  test('a bundle replays the split, and has only the UID of the stored namespace', async () => {
    const { bundle } = await collectBundle('dev', { machines: { hosts: [old(1), old(2), restored], shared: [] } }, { nowMs: 0 })
    expect((await diagnoseBundle(bundle, 'file')).causes[0]?.cause).toContain('a recovery has replaced the etcd cluster of cp-1, cp-2')
    const [, outcome] = Object.entries(bundle.calls).find(([key]) => key.includes(namespaceRange.key)) ?? []
    expect(outcome?.value).toMatchObject({ stdout: expect.stringContaining(`"${btoa(uidOf('a'))}"`) })
  })

  test("no host rejoins a single member that lacks the cluster's objects", async () => {
    const causes = await causesIn([off(1), off(2), controlPlane(3, { ...own, ...stored('b') })])
    expect(causes.flatMap(({ commands }) => commands)).toEqual(['start cp-1', 'start cp-2'])
  })
})

test("a data directory that is newer than the kubelet's certificate is lost only if etcd lacks kubeadm's objects", async () => {
  const causesWith = (count?: string) => {
    const files = { '/var/lib/kubelet/pki/kubelet-client-2026.pem': 'pair' }
    const host = controlPlane(1, { files, programs: { '/v3/kv/range': JSON.stringify({ header: {}, count }) } })
    const list = async (path: string) =>
      (await host.view.list(path)).map((entry) => ({ ...entry, modifiedMs: entry.name === 'member' ? 5_000 : 0 }))
    return causesOn({ ...host, view: { ...host.view, list } })
  }
  expect(await causesWith()).toMatchObject([{ cause: expect.stringContaining('etcd has started an empty cluster') }])
  expect(await causesWith('1')).toEqual([])
})

test('a kubeadm member that lost its data is added again with etcdctl, unless the quorum depends on one other member', async () => {
  const lost: Setup = { down: 'etcd', log: 'member 3 has already been bootstrapped' }
  const [{ commands } = { commands: [] }] = await causesOn(...cluster(lost))
  expect(commands).toEqual([
    expect.stringContaining('mv /etc/kubernetes/manifests/etcd.yaml '),
    expect.stringContaining('/var/lib/etcd/member /var/lib/etcd/member.old'),
    expect.stringMatching(/--endpoints https:..10.0.0.1:2379 .* member remove 3/),
    expect.stringContaining('member add cp-3 --peer-urls https://10.0.0.3:2380'),
    expect.stringMatching(/initial-cluster=cp-1=\S+,cp-2=\S+,cp-3=.*initial-cluster-state=existing/),
  ])
  const members = [1, 3].map(memberOf)
  expect(await causesOn(controlPlane(1, { members }), controlPlane(3, { ...lost, members }))).toMatchObject([{ commands: [] }])
})

test('a member with an old disk is added again, but only beside a quorum, and only if its last lines show that', async () => {
  const mismatch = 'request sent was ignored (cluster ID mismatch: peer[2]=7, local=8)'
  const causesWith = async (log: string, hosts = cluster({ down: 'etcd', log })) => JSON.stringify(await causesOn(...hosts))
  expect(await causesWith(mismatch)).toMatch(/^\[{"cause":"etcd member cp-3 has the data of another cluster.*member add cp-3/)
  expect(await causesWith(`${mismatch}${'\nanother line'.repeat(20)}`)).not.toContain('member add')
  const alone = [controlPlane(1, { members: three, status: { leader: '0' } }), ...cluster({ down: 'etcd', log: mismatch }).slice(2)]
  expect(await causesWith(mismatch, alone)).not.toContain('old disk')
})

test("a kubeadm cluster's NOSPACE alarm is repaired with etcdctl", async () => {
  const status = { errors: ['memberID:1 alarm:NOSPACE '], dbSize: '2147500000', dbSizeInUse: '1000000' }
  const [{ cause, commands } = { cause: '', commands: [] }] = await causesOn(controlPlane(1, { status }))
  expect(cause).toContain('the default --quota-backend-bytes')
  expect(commands.map((command) => /etcdctl .*\.key (\w+ \S+)/.exec(command)?.[1])).toEqual([
    'compact 900',
    'defrag --cluster',
    'alarm disarm',
  ])
})

test('etcd is listed as not checked on a host without curl', async () => {
  const { causes, notChecked } = await diagnoseHosts(checks, [controlPlane(1, { programs: { 'curl -sS': { code: 127 } } })])
  expect([causes, notChecked.map(({ check }) => check).sort()]).toEqual([[], ['etcd-members', 'store-alarms']])
})
