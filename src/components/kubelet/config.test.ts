import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { type FlagDefinition, parseFlags } from '../../component-base/flags/flags.js'
import definitions from '../../component-base/flags/data/kubelet.json' with { type: 'json' }
import { readKubeletConfig } from './config.js'
import { taintOf } from './config-sources.js'
import { kubelet } from './main.js'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'kubelet-config-'))
})
afterEach(() => rmSync(dir, { recursive: true, force: true }))

const all = definitions as readonly FlagDefinition[]
const table = { component: 'kubelet', definitions: all, implemented: new Set(all.map(({ name }) => name)) }
const deps = { clock: new VirtualClock(), random: seededRandom(1), logger: silentLogger, resolvePath: (path: string) => path }

function read(text: string, ...argv: string[]) {
  const file = join(dir, 'config.yaml')
  writeFileSync(file, `apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n${text}`)
  return readKubeletConfig(parseFlags(table, [`--config=${file}`, ...argv]), deps)
}

test('a flag overrides the corresponding field of the file', () => {
  expect(read('port: 10260\n')).toMatchObject({ port: 10_260, healthzPort: 10_248, maxPods: 110, authorizationMode: 'Webhook' })
  expect(read('port: 10260\n', '--port=10270').port).toBe(10_270)
})

test('a flag replaces a whole map, and an update frequency is the default of the report frequency', () => {
  const config = read('kubeReserved: {cpu: "1"}\nnodeStatusUpdateFrequency: 4s\n', '--kube-reserved=memory=1Gi')
  expect(config.configuration.kubeReserved).toEqual({ memory: '1Gi' })
  expect(config.reportMs).toBe(4_000)
})

test("reads the CA and modes of kubeadm's document, and treats a zero duration as the default", () => {
  const text = `authentication: {anonymous: {enabled: false}, webhook: {enabled: true, cacheTTL: 0s}, x509: {clientCAFile: /pki/ca.crt}}
authorization: {mode: Webhook}
fileCheckFrequency: 0s
staticPodPath: /etc/kubernetes/manifests
`
  expect(read(text)).toMatchObject({
    anonymous: false,
    webhookAuthentication: true,
    clientCaFile: '/pki/ca.crt',
    authorizationMode: 'Webhook',
    authenticationTtlMs: 120_000,
    fileCheckMs: 20_000,
    staticPodPath: '/etc/kubernetes/manifests',
  })
})

test('rejects a file of another kind, and names it', () => {
  expect(() => read('kind: Pod\n')).toThrow(/config\.yaml/)
})

test('rejects unknown fields and invalid values with their paths', () => {
  expect(() => read('authentication: {anonymous: {enable: true}}\nportt: 1\n')).toThrow(
    /strict decoding error: unknown field "portt", unknown field "authentication.anonymous.enable"/,
  )
  expect(() => read('maxPods: many\n')).toThrow('maxPods: must be a number')
  expect(() => read('imageGCLowThresholdPercent: 90\n')).toThrow('must be less than imageGCHighThresholdPercent')
  expect(() => read('evictionSoft: {memory.available: 1Gi}\n')).toThrow('grace period must be specified for the soft eviction threshold')
})

test('reports a value that only Kubernetes cannot run with as a setting that changes a result', () => {
  expect(read('serializeImagePulls: true\nmaxParallelImagePulls: 2\n').ignored).toContainEqual(
    expect.objectContaining({ setting: 'the value of maxParallelImagePulls', impact: 'changesResult' }),
  )
})

test.each([
  ['maxParallelImagePulls: 2', false],
  ['maxParallelImagePulls: 1', true],
  ['serializeImagePulls: false', false],
])('with %s, serializeImagePulls is %s', (text, expected) => {
  expect(read(`${text}\n`)).toMatchObject({ configuration: { serializeImagePulls: expected }, ignored: [] })
})

test('drop-ins override the file in name order, and flags override both (KEP-3983)', () => {
  const directory = join(dir, 'conf.d')
  mkdirSync(directory)
  const head = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n'
  writeFileSync(join(directory, '20-b.conf'), `${head}maxPods: 20\nkubeReserved: {memory: 1Gi}\n`)
  writeFileSync(join(directory, '10-a.conf'), `${head}maxPods: 10\nclusterDNS: [10.0.0.1]\n`)
  writeFileSync(join(directory, 'ignored.yaml'), 'no: configuration')
  const { configuration } = read('maxPods: 5\nclusterDNS: [10.0.0.9]\nkubeReserved: {cpu: 100m}\n', `--config-dir=${directory}`)
  expect(configuration).toMatchObject({ maxPods: 20, clusterDNS: ['10.0.0.1'], kubeReserved: { cpu: '100m', memory: '1Gi' } })
  expect(read('maxPods: 5\n', `--config-dir=${directory}`, '--max-pods=7').maxPods).toBe(7)
  expect(read('', '--eviction-hard=memory.available<1Gi,nodefs.available<5%').configuration.evictionHard).toEqual({
    'memory.available': '1Gi',
    'nodefs.available': '5%',
  })
})

test('/configz shows every default, and the legacy defaults apply without a file', () => {
  expect(read('').document).toMatchObject({ kind: 'KubeletConfiguration', evictionPressureTransitionPeriod: '5m0s', podPidsLimit: -1 })
  expect(readKubeletConfig(parseFlags(table, []), deps)).toMatchObject({ anonymous: true, authorizationMode: 'AlwaysAllow' })
  const merged = read('evictionHard: {memory.available: 5%}\nmergeDefaultEvictionSettings: true\n').configuration
  expect(merged.evictionHard).toMatchObject({ 'memory.available': '5%', 'nodefs.available': '10%' })
})

test('parses the taints of --register-with-taints', () => {
  expect(taintOf('gpu=yes:NoSchedule')).toEqual({ key: 'gpu', value: 'yes', effect: 'NoSchedule' })
  expect(taintOf('gpu:NoExecute')).toEqual({ key: 'gpu', effect: 'NoExecute' })
  expect(() => taintOf('gpu:Never')).toThrow('invalid taint spec')
})

test('rejects an unimplemented upstream flag by name', () => {
  expect(() => kubelet.start(['--kubeconfig=x', '--runonce'], deps)).toThrow("--runonce: the flag is not implemented in Quorate's kubelet")
  expect(() => kubelet.start([], deps)).toThrow('--kubeconfig is required')
})

test('failCgroupV1 applies only if the user sets it', () => {
  const fails = (text: string, ...argv: string[]): boolean => read(text, ...argv).hostConditions.failCgroupV1
  expect([fails(''), fails('failCgroupV1: false'), fails('failCgroupV1: true', '--fail-cgroupv1=false')]).toEqual([false, false, false])
  expect([fails('failCgroupV1: true'), fails('', '--fail-cgroupv1')]).toEqual([true, true])
})

test('an empty resolvConf differs from the default', () => {
  const pathOf = (text: string, ...argv: string[]): string => read(text, ...argv).configuration.resolvConf
  expect([pathOf(''), pathOf('resolvConf: ""'), pathOf('', '--resolv-conf=')]).toEqual(['/etc/resolv.conf', '', ''])
  expect(pathOf('resolvConf: ""', '--resolv-conf=/own')).toBe('/own')
})

test('huge pages are reserved in whole pages', () => {
  expect(read('systemReserved: {hugepages-2Mi: 4Mi}').ignored).toEqual([])
  expect(() => read('systemReserved: {hugepages-2Mi: 3Mi}')).toThrow('must be a positive integer multiple of page size 2Mi')
})

test.each(['clientCertificateKeyAlgorithm', 'serverCertificateKeyAlgorithm'])('%s takes ECDSA and RSA', (field) => {
  expect(read(`${field}: RSA-3072`).ignored).toEqual([])
  expect(read(`${field}: ML-DSA-44`).ignored).toMatchObject([{ setting: field }])
  expect(() => read(`${field}: RSA-1024`)).toThrow(`${field} "RSA-1024" is not a supported algorithm`)
})

test('the gate PodCertificateMLDSA can be switched on', () => {
  expect(read('featureGates: {PodCertificateMLDSA: true}', '--feature-gates=PodCertificateMLDSA=true').ignored).toEqual([])
})
