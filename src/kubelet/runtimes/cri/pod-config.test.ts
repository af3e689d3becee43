/** Tests the DNS, resource, image and security settings that the runtime receives. */
import { describe, expect, it } from 'vitest'
import type { Pod } from '../../../api/types/core-v1.js'
import * as cri from './api/messages.js'
import { namespaceMode } from './api/types.js'
import { credentialsFor, credentialsOf } from './credentials.js'
import { dnsConfigOf, parseResolvConf } from './dns-config.js'
import { parseImageName } from './image-name.js'
import { sandboxConfigOf } from './pod-config.js'
import { oomScoreOf, resourcesOf } from './resources.js'
import { containerSecurity, sandboxSecurity } from './security-context.js'

const container = { name: 'main', image: 'a' }
const podWith = (spec: Partial<NonNullable<Pod['spec']>>): Pod => ({
  metadata: { name: 'web', namespace: 'shop', uid: 'u' },
  spec: { containers: [container], ...spec },
})

describe('the resolver of a pod (dnsPolicy)', () => {
  const host = parseResolvConf('nameserver 192.0.2.1\nsearch old\nsearch corp.example.\noptions timeout:2\n')
  const cluster = { servers: ['10.96.0.10'], domain: 'cluster.local', host }
  it('drops the lone dot that systemd-resolved writes as its search path', () => {
    expect(parseResolvConf('nameserver 192.0.2.1\nsearch .\n').searches).toEqual([])
  })
  it("ClusterFirst uses the cluster DNS, with its search domains before the node's", () => {
    expect(dnsConfigOf(podWith({}), cluster)).toEqual({
      servers: ['10.96.0.10'],
      searches: ['shop.svc.cluster.local', 'svc.cluster.local', 'cluster.local', 'corp.example'],
      options: ['ndots:5'],
    })
  })
  it("a hostNetwork pod uses the node's resolver unless it has ClusterFirstWithHostNet", () => {
    expect(dnsConfigOf(podWith({ hostNetwork: true }), cluster)).toEqual(host)
    expect(dnsConfigOf(podWith({ hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' }), cluster).servers).toEqual(['10.96.0.10'])
  })
  it("only a hostNetwork pod inherits a name server on one of the host's interfaces", () => {
    const serversOf = (servers: string[], hostNetwork = false) =>
      dnsConfigOf(podWith({ dnsPolicy: 'Default', hostNetwork }), { ...cluster, host: { ...host, servers } }).servers
    expect(serversOf(['fe80::1%3', 'name', 'fd00::1'])).toEqual(['fd00::1'])
    expect(serversOf(['fe80::1%3'])).toEqual(['127.0.0.1'])
    expect(serversOf(['fe80::1%3'], true)).toEqual(['fe80::1%3'])
  })
  it('dnsConfig adds servers and overrides options', () => {
    const dnsConfig = { nameservers: ['192.0.2.9'], options: [{ name: 'ndots', value: '2' }, { name: 'edns0' }] }
    expect(dnsConfigOf(podWith({ dnsPolicy: 'None', dnsConfig }), cluster)).toEqual({
      servers: ['192.0.2.9'],
      searches: [],
      options: ['ndots:2', 'edns0'],
    })
  })
})

describe('resources of a container', () => {
  const node = { memoryBytes: 10 * 2 ** 30, cgroupVersion: 1 as const }
  it('a request defaults to the limit, and the quota period is 100 ms', () => {
    const limited = { ...container, resources: { limits: { cpu: '500m', memory: '1Gi' } } }
    expect(resourcesOf({ ...podWith({ containers: [limited] }), status: { qosClass: 'Guaranteed' } }, limited, node)).toMatchObject({
      cpuShares: 512,
      cpuQuota: 50_000,
      cpuPeriod: 100_000,
      memoryLimitInBytes: 2 ** 30,
      oomScoreAdj: -997,
    })
  })
  it.each([
    ['a Burstable container', { requests: { memory: '1Gi' } }, 0, 5_000, '500'],
    ['a container with NoSwap', { requests: { memory: '1Gi' } }, 0, 0, '0'],
    ['a critical pod', { requests: { memory: '1Gi' } }, 2e9, 5_000, '0'],
    ['a request that equals the limit', { requests: { memory: '1Gi' }, limits: { memory: '1Gi' } }, 0, 5_000, '0'],
    ['a BestEffort pod', {}, 0, 5_000, '0'],
    ['a kernel without swap accounting', {}, 0, undefined, undefined],
  ])('sets the swap limit for %s', (_, resources, priority, swapBytes, expected) => {
    const own = { ...container, resources }
    const { unified } = resourcesOf(podWith({ containers: [own], priority }), own, { ...node, cgroupVersion: 2, swapBytes })
    expect(unified).toEqual({ 'memory.oom.group': '1', 'memory.swap.max': expected })
  })
  it('follows the settings for CPU quotas and OOM kills', () => {
    const own = { ...container, resources: { limits: { cpu: '500m' } } }
    const of = (settings: object) => resourcesOf(podWith({ containers: [own] }), own, { ...node, cgroupVersion: 2, ...settings })
    expect(of({ cpuPeriodUs: 10_000 })).toMatchObject({ cpuPeriod: 10_000, cpuQuota: 5_000 })
    expect(of({ enforcesQuota: false }).cpuQuota).toBeUndefined()
    expect(of({ killsSingleProcess: true }).unified).toEqual({})
  })
  it('only a pod of the class system-node-critical gets the critical OOM score, in any namespace', () => {
    const scoreOf = (priorityClassName: string, priority: number) =>
      oomScoreOf(podWith({ priorityClassName, priority }), container, node.memoryBytes)
    expect(scoreOf('system-node-critical', 2_000_001_000)).toBe(-997)
    expect(scoreOf('system-cluster-critical', 2_000_000_000)).toBe(1000)
  })
  it('BestEffort pods get the highest OOM score, and memory requests lower it', () => {
    const asks = { ...container, resources: { requests: { memory: '1Gi' } } }
    expect(oomScoreOf(podWith({}), container, node.memoryBytes)).toBe(1000)
    expect(oomScoreOf(podWith({ containers: [asks] }), asks, node.memoryBytes)).toBe(900)
  })
})

describe('names of images', () => {
  it('have a tag, a registry and a repository', () => {
    expect(parseImageName('nginx')).toEqual({ full: 'nginx:latest', registry: 'docker.io', repository: 'docker.io/library/nginx' })
    expect(parseImageName('localhost:5000/a/b:1').repository).toBe('localhost:5000/a/b')
  })
  it('that are malformed cause InvalidImageName', () => {
    expect(() => parseImageName('Not/Valid')).toThrow('invalid reference format: repository name (Valid) must be lowercase')
    expect(() => parseImageName('Nginx:1')).toThrow('repository name (library/Nginx) must be lowercase')
    expect(() => parseImageName('a b')).toThrow('invalid reference format')
  })
  it('choose their credentials: the longest match first', () => {
    const auths = {
      '*.example.com': { auth: btoa('any:one') },
      'reg.example.com/team': { username: 'team', password: 'p' },
      'other.io': {},
    }
    const found = credentialsFor(parseImageName('reg.example.com/team/app'), credentialsOf({ auths }))
    expect(found.map(({ auth }) => auth.username)).toEqual(['team', 'any'])
  })
})

describe('security contexts', () => {
  const users = { mode: namespaceMode.node }
  const input = { container, users, image: { uid: { value: 0 } }, seccompDefault: false, seccompDir: '/s' }
  it('runAsNonRoot rejects an image that runs as root', () => {
    const pod = podWith({ securityContext: { runAsNonRoot: true } })
    expect(() => containerSecurity({ ...input, pod })).toThrow('container has runAsNonRoot and image will run as root')
  })
  it("a container shares its sandbox's user namespace (KEP-127)", () => {
    const mapping = [{ hostId: 65_536, containerId: 0, length: 65_536 }]
    const own = { mode: namespaceMode.pod, uids: mapping, gids: mapping }
    const pod = podWith({ hostUsers: false })
    expect(sandboxSecurity(pod, own)).toMatchObject({ namespaceOptions: { usernsOptions: own } })
    expect(containerSecurity({ ...input, pod, users: own })).toMatchObject({ namespaceOptions: { usernsOptions: own } })
  })
  it('container settings override pod settings, and fsGroup is a supplemental group', () => {
    const pod = podWith({ securityContext: { runAsUser: 1, fsGroup: 7 } })
    const own = { ...container, securityContext: { runAsUser: 2, allowPrivilegeEscalation: false } }
    expect(containerSecurity({ ...input, pod, container: own })).toMatchObject({
      runAsUser: { value: 2 },
      supplementalGroups: [7],
      noNewPrivs: true,
    })
  })
})

it('messages round-trip through protobuf', () => {
  const config = {
    metadata: { name: 'a', attempt: 3 },
    labels: { k: 'v' },
    command: ['x', ''],
    linux: { resources: { oomScoreAdj: -997 } },
  }
  expect(cri.containerConfig.decode(cri.containerConfig.encode(config))).toEqual(config)
})

it.each([
  [{ type: 'Localhost', localhostProfile: 'strict' }, 'localhost/strict'],
  [{ type: 'RuntimeDefault' }, 'runtime/default'],
  [{ type: 'Unconfined' }, 'unconfined'],
] as const)('sends the AppArmor profile %o in the field that cri-dockerd reads', (appArmorProfile, apparmorProfile) => {
  const pod = podWith({ securityContext: { appArmorProfile } })
  const input = { pod, container, users: { mode: namespaceMode.node }, image: {}, seccompDefault: false, seccompDir: '' }
  expect(containerSecurity(input)).toMatchObject({ apparmorProfile })
})

it("defaultPodSysctls apply to the pod's own namespaces, unless the pod overrides them", () => {
  const defaultSysctls = {
    'net/core/somaxconn': '1',
    'kernel.shmmax': '2',
    'kernel.domainname': 'a',
    'user.max_user_namespaces': '0',
    'vm.swappiness': '1',
  }
  const facts = { logsDir: '/logs', cgroupParent: () => '', dns: { servers: [], domain: '', host: parseResolvConf('') }, defaultSysctls }
  const sysctlsOf = (spec: Parameters<typeof podWith>[0]) =>
    sandboxConfigOf(podWith(spec), 0, facts, { mode: namespaceMode.node }).linux?.sysctls
  const securityContext = { sysctls: [{ name: 'net.core.somaxconn', value: '9' }] }
  expect(sysctlsOf({ securityContext })).toEqual({ 'net.core.somaxconn': '9', 'kernel.shmmax': '2', 'kernel.domainname': 'a' })
  expect(sysctlsOf({ hostNetwork: true })).toEqual({ 'kernel.shmmax': '2' })
  expect(sysctlsOf({ hostIPC: true, hostUsers: false })).toEqual({
    'net.core.somaxconn': '1',
    'kernel.domainname': 'a',
    'user.max_user_namespaces': '0',
  })
})
