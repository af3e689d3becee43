import { execFileSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { kubeadmFacts } from '../../../adm/testdata/kubeadm-facts.js'
import { kubernetesVersion } from '../../../api/version.js'
import { namespaceRange } from '../../../local/status/etcd-gateway.js'
import { controlPlaneComponents, controlPlanePod } from '../../../manifests/control-plane.js'
import { etcdPod } from '../../../manifests/etcd.js'
import { manifestText } from '../../../manifests/static-pod.js'
import { collectBundle } from '../../bundle/record.js'
import { diagnoseBundle } from '../../bundle/replay.js'
import type { ClusterView } from '../../cluster-view.js'
import { type Snapshot, takeSnapshot } from '../../snapshot.js'
import { diagnoseHosts, type FakeMachine, fakeHost } from '../../testdata/fake-view.js'
import { components } from '../components.js'
import type { Host } from '../host.js'
import { machines } from '../machines.js'
import { kubeletSettings } from '../worker/kubelet-settings.js'
import { controlPlaneChecks } from './checks.js'
import { componentConfiguration } from './configuration.js'
import { apiEndpoint } from './endpoint.js'
import { etcdMembers } from './etcd/members.js'
import { staticPodManifests } from './manifest-files.js'
import { type ComponentName, componentNames, manifestPathOf } from './manifests.js'

const checks = [machines, components, ...controlPlaneChecks]
const pki = '/etc/kubernetes/pki'
const addressOf = (number: number) => `10.0.0.${number}`
const memberOf = (number: number) => ({
  ID: `${number}`,
  name: `cp-${number}`,
  peerURLs: [`https://${addressOf(number)}:2380`],
  clientURLs: [`https://${addressOf(number)}:2379`],
})

/** The generators produce kubeadm's manifests, which src/manifests tests against recorded ones. */
function manifestsOf(number: number): Record<string, string> {
  const {
    name,
    peerURLs: [peerUrl = ''],
    clientURLs: [clientUrl = ''],
  } = memberOf(number)
  const localClientUrls = ['https://127.0.0.1:2379']
  const tls = { caFile: `${pki}/etcd/ca.crt`, certFile: `${pki}/apiserver-etcd-client.crt`, keyFile: `${pki}/apiserver-etcd-client.key` }
  const pods = controlPlaneComponents.map((component) =>
    controlPlanePod(component, {
      advertiseAddress: addressOf(number),
      apiServerPort: 6443,
      etcd: { servers: localClientUrls, tls },
      serviceSubnet: '10.96.0.0/12',
      certificatesDir: pki,
      clusterName: 'kubernetes',
      dnsDomain: 'cluster.local',
      image: (each) => `registry.k8s.io/${each}:${kubernetesVersion}`,
    }),
  )
  const version = { text: '3.6.8', major: 3, minor: 6, patch: 8 }
  const etcd = etcdPod({
    name,
    clientUrl,
    peerUrl,
    localClientUrls,
    metricsPort: 2381,
    initialCluster: [{ name, peerUrl }],
    pki: `${pki}/etcd`,
    dataDir: '/var/lib/etcd',
    version,
  })
  return Object.fromEntries(
    [...pods, etcd].map((pod) => [
      manifestPathOf(pod.metadata.name),
      manifestText(pod).replace('quorate/etcd-host', 'registry.k8s.io/etcd'),
    ]),
  )
}

interface Setup extends FakeMachine {
  readonly manifests?: Record<string, string>
  readonly down?: ComponentName
  readonly log?: string
  readonly members?: readonly object[]
  readonly status?: object
}

function controlPlane(
  number: number,
  { manifests = manifestsOf(number), down, log, members = [memberOf(number)], status, files, programs }: Setup = {},
): Host {
  const inputs = Object.values(manifests).flatMap((text) => text.match(/\/etc\/kubernetes\/[\w/-]+\.\w+/g) ?? [])
  const answer = [{ header: { cluster_id: '7', member_id: `${number}`, revision: '900' }, leader: '1', ...status }, { members }]
  const machine = {
    files: {
      ...Object.fromEntries(inputs.map((path) => [path, `contents of ${path}.`])),
      ...manifests,
      '/var/lib/kubelet/config.yaml': 'staticPodPath: /etc/kubernetes/manifests\n',
      '/var/lib/etcd/member/snap/db': 'data',
      '/proc/meminfo': 'MemTotal: 4000000 kB\n',
      [`/var/log/pods/kube-system_${down}-cp_1/${down}/0.log`]: log,
      ...files,
    },
    programs: {
      ...programs,
      '/v3/maintenance/status': down === 'etcd' ? { code: 7 } : answer.map((each) => JSON.stringify(each)).join('\n'),
      'ip -o address': `2: eth0 inet ${addressOf(number)}/24`,
      '/livez': { code: 7 },
      nproc: '2\n',
    },
  }
  return fakeHost(`cp-${number}`, machine, { components: componentNames.map((name) => ({ name, isServing: name !== down, message: '' })) })
}

const causesOn = async (...hosts: readonly Host[]) => (await diagnoseHosts(checks, hosts)).causes
const three = [1, 2, 3].map(memberOf)
const cluster = (third: Setup, all: Setup = {}) =>
  [1, 2, 3].map((number) => controlPlane(number, { members: three, ...all, ...(number === 3 ? third : {}) }))
const changed = (number: number, component: ComponentName, from: string | RegExp, to: string) => ({
  [manifestPathOf(component)]: manifestsOf(number)[manifestPathOf(component)]?.replace(from, to),
})

test('a healthy control plane has no findings', async () => {
  expect(await diagnoseHosts(checks, [controlPlane(1)])).toMatchObject({ causes: [], notChecked: [] })
  expect(await diagnoseHosts(checks, cluster({}))).toMatchObject({ causes: [], notChecked: [] })
})

test('the manifests that kubeadm has written are not blamed for a component that is down', async () => {
  const manifests = Object.fromEntries(Object.entries(kubeadmFacts('static-pods')).map(([file, pod]) => [file, manifestText(pod)]))
  expect(Object.keys(manifests)).toEqual(componentNames.map(manifestPathOf).toSorted())
  for (const down of componentNames) {
    const host = controlPlane(1, { manifests, down, programs: { 'ip -o': { code: 127 } } })
    expect((await diagnoseHosts([staticPodManifests, componentConfiguration], [host])).causes).toEqual([])
  }
})

test.each(componentNames)('a correct manifest is not blamed if %s is down', async (down) => {
  expect((await causesOn(controlPlane(1, { down }))).map(({ check }) => check)).toEqual(['components'])
})

test.each([
  ['kube-apiserver', '--enable-resource-metrics=true'],
  ['kube-controller-manager', '--load-balancer-cidr=127.100.0.0/16'],
] as const)("if %s is down, Quorate's own flag %s is not blamed", async (down, flag) => {
  const files = changed(1, down, '    - --client-ca-file', `    - ${flag}\n    - --client-ca-file`)
  expect(Object.values(files)[0]).toContain(flag)
  expect((await causesOn(controlPlane(1, { down, files }))).map(({ check }) => check)).toEqual(['components'])
})

const hasGnuSed = process.platform === 'linux'
const apiServer = 'kube-apiserver'
const scheduler = 'kube-scheduler'
const manager = 'kube-controller-manager'

describe.skipIf(!hasGnuSed)('one mistake gives one finding, and its command restores the manifest (needs GNU sed)', () => {
  test.each<[ComponentName, string | RegExp, string, RegExp, string?]>([
    [apiServer, 'metadata:', 'metadata;', /is not a valid YAML manifest.*line/],
    [apiServer, '    - --allow', '  - --allow', /is not a valid YAML manifest/],
    [apiServer, 'kind: Pod', 'kind: pod', /must contain a v1 Pod/],
    [apiServer, 'volumeMounts:', 'volumeMount:', /unknown field ".*volumeMount"/],
    [apiServer, '127.0.0.1:2379', '127.0.0.1:2380', /2380 is the port for etcd's peers/],
    [apiServer, '127.0.0.1:2379', '127.0.0.1:23000', /etcd listens on port 2379, not 23000/],
    [apiServer, 'https://127.0.0.1:2379', 'http://127.0.0.1:2379', /etcd uses https, not http/],
    [apiServer, '127.0.0.1:2379', 'etcd.example:2379', /no etcd member listens at/],
    [apiServer, 'etcd/ca.crt', 'ca.crt', /--etcd-cafile=\S+, which is the wrong CA/],
    [apiServer, 'apiserver.crt', 'api-server.crt', /--tls-cert-file=\S+, but that file does not exist/],
    [apiServer, ` path: ${pki}`, ' path: /etc/pki', /hostPath of volume k8s-certs to \/etc\/pki/],
    [apiServer, `mountPath: ${pki}`, 'mountPath: /pki', /mounts the volume k8s-certs at \/pki/],
    [apiServer, 'secure-port=6443', 'secure-port=6444', /--secure-port=6444, but the kubelet probes/],
    [apiServer, 'address=10.0.0.1', 'address=10.0.0.9', /not an address of cp-1/],
    [apiServer, '--authorization-mode', '--authorization-modus', /unknown flag --authorization-modus/],
    [apiServer, 'Node,RBAC', 'Node', /ignores all roles/],
    [
      apiServer,
      'Node,RBAC',
      'Node,RABC',
      /--authorization-mode=Node,RABC, which kube-apiserver rejects/,
      'Error: authorization-mode "RABC" is not a valid mode',
    ],
    [
      apiServer,
      '=NodeRestriction',
      '=NodeRestrictions',
      /--enable-admission-plugins=/,
      'Error: enable-admission-plugins plugin "NodeRestrictions" is unknown',
    ],
    [apiServer, '    - --secure', '    - --anonymous-auth=false\n    - --secure', /rejects the kubelet's probes with 401/],
    [apiServer, 'cpu: 250m', 'cpu: 2500m', /requests 2500m of cpu, but cp-1 has only 2/],
    [scheduler, '- kube-scheduler', '- kube-schedulerrrr', /runs the command kube-schedulerrrr/],
    [scheduler, kubernetesVersion, 'v1.63.0', /uses the image \S+v1.63.0 instead of/],
    [scheduler, 'elect=true', 'elect=yes', /not a valid bool/],
    [scheduler, '      name: kubeconfig', '      name: config', /mounts the volume config/],
    [scheduler, 'port: probe-port', 'port: 10251', /port of its livenessProbe to 10251/],
    [scheduler, '/livez', '/alive', /path of its livenessProbe/],
    [manager, 'tokencleaner', 'tokencleaner,-deployment', /turns off deployment-controller/],
    [manager, '    - --leader', '    - --fast\n    - --leader', /unknown flag --fast/],
    ['etcd', 'data-dir=/var/lib/etcd', 'data-dir=/var/lib/etcd2', /the volume etcd-data is mounted at \/var\/lib\/etcd/],
    ['etcd', ' path: /var/lib/etcd', ' path: /mnt/etcd', /the member's data is in \/var\/lib\/etcd/],
    ['etcd', '127.0.0.1:2379', '127.0.0.1:2399', /--listen-client-urls=\S+, but its clients connect to/],
    ['etcd', '--snapshot-count', '--snapshot-cuont', /unknown flag/, 'flag provided but not defined: -snapshot-cuont'],
  ])('%s: %s becomes %s', async (component, from, to, cause, log) => {
    const files = changed(1, component, from, to)
    const causes = await causesOn(controlPlane(1, { down: component, log, files }))
    expect(causes.map((each) => each.cause)).toEqual([expect.stringMatching(cause)])
    const file = manifestPathOf(component)
    const filter = causes[0]?.commands[0]?.replace(/^cp .* && sed -i/, 'sed').replace(` ${file}`, '') ?? 'false'
    const repaired = execFileSync('sh', ['-c', filter], { input: files[file], encoding: 'utf8' })
    // A probe may name its port or give its number.
    expect(repaired.replace('port: 10259', 'port: probe-port')).toBe(manifestsOf(1)[file])
  })
})

test('a missing manifest is found where it was moved to', async () => {
  const file = manifestPathOf(scheduler)
  const files = { [file]: undefined, '/home/ops/scheduler.yml': manifestsOf(1)[file] }
  expect(await causesOn(controlPlane(1, { down: scheduler, files }))).toMatchObject([{ commands: [`mv /home/ops/scheduler.yml ${file}`] }])
})

test('a copy of a manifest is a failure if it differs, and otherwise a risk', async () => {
  const file = manifestPathOf(scheduler)
  const text = manifestsOf(1)[file] ?? ''
  const withCopy = async (copy: string) =>
    (await causesOn(controlPlane(1, { files: { [`${file}~`]: copy } }))).map(({ isRisk = false }) => isRisk)
  expect(await withCopy(text)).toEqual([true])
  expect(await withCopy(text.replace('100m', '200m'))).toEqual([false])
})

test('a flag that differs between nodes is a failure only if it breaks something', async () => {
  const differing = (from: string, to: string) => causesOn(...cluster({ files: changed(3, apiServer, from, to) }))
  const [issuer, ...others] = await differing('cluster.local', 'example')
  expect([issuer?.cause, issuer?.isRisk, others]).toEqual([expect.stringMatching(/on cp-3 sets --service-account-issuer/), undefined, []])
  expect(await differing('NodeRestriction', 'NodeRestriction,AlwaysPullImages')).toMatchObject([{ isRisk: true }])
  expect(await differing('Node,RBAC', 'RBAC,Node')).toEqual([])
})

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
})

test('a member that etcdctl restored beside a quorum can rejoin or take over', async () => {
  const own = { members: [{ ...memberOf(3), ID: '9' }], status: { header: { cluster_id: '8', member_id: '9' }, leader: '9' } }
  const [{ cause, remedy, commands }] = await causesOn(...cluster({ ...own, ...stored('a', '1') }, stored('a', '1')))
  expect(cause).toContain('the restored data on cp-3 is fenced')
  expect(remedy).toContain('`quorate etcd unfence` on cp-3')
  expect(commands.join()).toContain('member add cp-3')
})

test('one mistake on several nodes is one finding', async () => {
  const hosts = [1, 2, 3].map((number) =>
    controlPlane(number, { members: three, down: scheduler, files: changed(number, scheduler, 'elect=true', 'elect=yes') }),
  )
  const causes = await causesOn(...hosts)
  expect(causes.map(({ cause, commands }) => [cause, commands.length])).toEqual([[expect.stringContaining('on cp-1, cp-2, cp-3 sets'), 3]])
})

test('a value that is not a path is not reported as a missing file', async () => {
  const files = changed(1, apiServer, '    - --secure', '    - --runtime-config=api/all=true\n    - --secure')
  expect((await causesOn(controlPlane(1, { down: apiServer, files }))).map(({ check }) => check)).toEqual(['components'])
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

test.each<[string, readonly string[], string?]>([
  ['one holder', ['eth0', '']],
  ['no holder', ['', ''], 'no host holds the virtual IP among cp-1, cp-2'],
  ['two holders', ['eth0', 'eth0'], '2 hosts hold the virtual IP 10.0.0.100: cp-1, cp-2'],
  ['a handover', ['released', 'eth0']],
  ['BGP', ['lo', 'lo']],
  ['a host that cannot be read', ['', 'unknown']],
])('the interfaces show the state of the virtual IP while the API responds: %s', async (_, interfaces, cause) => {
  const files = { '/etc/kubernetes/admin.conf': 'clusters: [{name: kubernetes, cluster: {server: "https://10.0.0.100:6443"}}]' }
  const hosts = interfaces.map((ifname, at) => {
    const links = ifname === 'unknown' ? { code: 127 } : JSON.stringify(ifname ? [{ ifname, addr_info: [{ local: '10.0.0.100' }] }] : [])
    return controlPlane(at + 1, { files, programs: { '-details address': links, '-json address': ifname === 'released' ? '[]' : links } })
  })
  const { causes } = await diagnoseHosts([apiEndpoint], hosts, { cluster: 'dev', api: {} as Snapshot })
  expect(causes).toMatchObject(cause ? [{ cause: expect.stringContaining(cause) }] : [])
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

test('a stopped load balancer explains an endpoint that does not respond', async () => {
  const files = { '/etc/kubernetes/admin.conf': 'clusters: [{name: kubernetes, cluster: {server: "https://10.0.0.100:8443"}}]' }
  const programs = { 'show haproxy': 'LoadState=loaded\nActiveState=inactive\nSubState=dead' }
  expect(await causesOn(controlPlane(1, { files, programs }))).toMatchObject([{ commands: ['systemctl enable --now haproxy'] }])
})

/** Diagnoses cp-1 with an API that has the listed objects, and whose requests to a kubelet fail with `kubeletError`. */
async function causesWithApi(setup: Setup, objects: Record<string, readonly object[]>, kubeletError?: string) {
  const api = {
    list: async ({ resource }: { resource: string }) => objects[resource] ?? [],
    forwarded: async () => ({ status: kubeletError ? 500 : 200, body: kubeletError ?? '{}' }),
  } as unknown as ClusterView
  return (await diagnoseHosts([componentConfiguration], [controlPlane(1, setup)], { api: await takeSnapshot(api), nowMs: 3_600_000 }))
    .causes
}
const withFlag = (component: ComponentName, flag: string) => changed(1, component, '    - --', `    - ${flag}\n    - --`)

test.each([
  [changed(1, apiServer, /.*--kubelet-client-.*\n/g, ''), 'Unauthorized', '--kubelet-client-certificate and --kubelet-client-key'],
  [withFlag(apiServer, `--kubelet-certificate-authority=${pki}/ca.crt`), 'x509: unknown authority', '--kubelet-certificate-authority'],
  [changed(1, apiServer, 'InternalIP,ExternalIP,', ''), 'lookup cp-1: no such host', '--kubelet-preferred-address-types=Hostname'],
])('a flag for connections to kubelets is blamed only for its own error (%#)', async (files, error, flag) => {
  expect(await causesWithApi({ files }, {}, error)).toMatchObject([{ cause: expect.stringContaining(flag) }])
  expect(await causesWithApi({ files }, {}, 'connection refused')).toEqual([])
  expect(await causesWithApi({ files }, {})).toEqual([])
})

test('a scheduler without the default profile is reported if a pod waits for that profile', async () => {
  const pods = [{ metadata: { name: 'web', namespace: 'shop' }, spec: { schedulerName: 'default-scheduler' } }]
  const setup = (profiles: string) => ({
    manifests: { ...manifestsOf(1), [manifestPathOf(scheduler)]: withConfig },
    files: { '/etc/kubernetes/profiles.yaml': `profiles: [${profiles}]` },
  })
  const withConfig = String(withFlag(scheduler, '--config=/etc/kubernetes/profiles.yaml')[manifestPathOf(scheduler)])
    .replace('volumeMounts:', 'volumeMounts:\n    - {name: config, mountPath: /etc/kubernetes/profiles.yaml}')
    .replace('volumes:', 'volumes:\n  - {name: config, hostPath: {path: /etc/kubernetes/profiles.yaml}}')
  expect(await causesWithApi(setup('{schedulerName: packed}'), { pods })).toMatchObject([
    { cause: expect.stringContaining('no profile named default-scheduler, only packed') },
  ])
  expect(await causesWithApi(setup('{schedulerName: packed}'), {})).toEqual([])
  expect(await causesWithApi(setup('{}'), { pods })).toEqual([])
})

test('missing signing flags are reported only if an approved request is not signed', async () => {
  const files = changed(1, manager, /.*--cluster-signing-.*\n/g, '')
  const requests = (certificate?: string) => ({
    certificatesigningrequests: [
      {
        metadata: { name: 'jane', creationTimestamp: '1970-01-01T00:00:00Z' },
        spec: { signerName: 'kubernetes.io/kube-apiserver-client' },
        status: { conditions: [{ type: 'Approved' }], certificate },
      },
    ],
  })
  expect(await causesWithApi({ files }, requests())).toMatchObject([{ commands: [expect.stringContaining('--cluster-signing-key-file=')] }])
  expect(await causesWithApi({ files }, requests('issued'))).toEqual([])
  expect(await causesWithApi({}, requests())).toEqual([])
})

test('a wrong pod range is reported before a port that is in use', async () => {
  const files = changed(1, manager, '    - --', '    - --allocate-node-cidrs=true\n    - --cluster-cidr=10.9.0.0/16\n    - --')
  const nodes = [{ metadata: { name: 'cp-1' }, spec: { podCIDR: '10.244.0.0/24' } }]
  const log = 'listen tcp 127.0.0.1:10257: address already in use'
  expect(await causesWithApi({ files, down: manager, log }, { nodes })).toMatchObject([
    { cause: expect.stringContaining('--cluster-cidr') },
  ])
})

test('the advice for an invalid audit policy is to correct the file, not to turn auditing off', async () => {
  const file = `${pki}/audit.yaml`
  const files = { ...withFlag(apiServer, `--audit-policy-file=${file}`), [file]: 'rules: []' }
  const log = `Error: loading audit policy file: loaded illegal policy with 0 rules: from file ${file}`
  expect(await causesWithApi({ files, down: apiServer, log }, {})).toMatchObject([
    { remedy: expect.stringContaining(`Correct ${file}`), commands: [] },
  ])
})

test('a wrong staticPodPath is found on a node that is only a directory', async () => {
  const causesWith = async (path: string) => {
    const config = `kind: KubeletConfiguration\nstaticPodPath: ${path}\n`
    const host = fakeHost('cp-1', { files: { ...manifestsOf(1), '/var/lib/kubelet/config.yaml': config } })
    return (await diagnoseHosts([kubeletSettings], [{ ...host, view: { ...host.view, canRun: false } }], { cluster: 'dev' })).causes
  }
  expect(await causesWith('/etc/kubernetes/manifests')).toEqual([])
  expect(await causesWith('/etc/manifests')).toMatchObject([
    {
      commands: [
        expect.stringContaining('staticPodPath: /etc/kubernetes/manifests'),
        'quorate stop cp-1 -c dev',
        'quorate start cp-1 -c dev',
      ],
    },
  ])
})
