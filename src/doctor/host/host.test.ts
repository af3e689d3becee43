import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { findProgram } from '../../base/node/find-program.js'
import { compactNodeFlag } from '../../component-base/flags/own-flags.js'
import type { ClusterStatus } from '../../local/status/status.js'
import { runProgram } from './run-program.js'
import { diagnose } from '../verdict/diagnose.js'
import { examine } from '../findings/examination.js'
import { fatalErrorIn } from './fatal-error.js'
import { hostChecks } from './checks.js'
import { components as componentsCheck, sharedParts } from './components.js'
import { directoryView } from './directory-view.js'
import type { Host } from './host.js'
import { hostOf } from '../run/local-hosts.js'
import { surveyStaticPods } from './survey.js'
import { diagnoseHosts, fakeHost } from '../testdata/fake-view.js'

const nowMs = Date.now()
const root = mkdtempSync(join(tmpdir(), 'quorate-host-'))
let healthy: Server

const write = (path: string, text: string) => {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), text)
}
/** Returns the relevant parts of a kubeadm manifest. */
const manifest = (name: string, port: number) =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'kube-system' },
    spec: {
      hostNetwork: true,
      containers: [{ name, image: 'x', livenessProbe: { httpGet: { host: '127.0.0.1', path: '/livez', port, scheme: 'HTTP' } } }],
    },
  })
const diagnosisOf = async (...hosts: Host[]) => diagnose([await examine([componentsCheck], { nowMs, hosts, shared: [] })])

beforeAll(async () => {
  healthy = createServer((_, response) => response.end('ok'))
  await new Promise<void>((resolve) => healthy.listen(0, '127.0.0.1', resolve))
  write('etc/kubernetes/manifests/kube-scheduler.yaml', manifest('kube-scheduler', (healthy.address() as AddressInfo).port))
  // Nothing listens on port 1.
  write('etc/kubernetes/manifests/etcd.yaml', manifest('etcd', 1))
  write('etc/kubernetes/manifests/kube-apiserver.yaml', manifest('kube-apiserver', 1))
  const log = 'var/log/pods/kube-system_etcd-cp-1_0123/etcd'
  write(`${log}/3.log`, '2026-01-01T00:00:00Z stderr F older\n')
  write(`${log}/12.log`, '2026-01-02T00:00:00Z stderr F no space left on device\n')
  const replaced = 'var/log/pods/kube-system_etcd-cp-1_0000/etcd'
  write(`${replaced}/0.log`, '2025-01-01T00:00:00Z stderr F error in the pod before the upgrade\n')
  utimesSync(join(root, replaced, '0.log'), 0, 0)
})
afterAll(() => {
  healthy.close()
  rmSync(root, { recursive: true, force: true })
})

test.skipIf(!findProgram('curl'))(
  'a stopped etcd explains a stopped API server, and its last log lines are shown (needs curl)',
  async () => {
    const components = await surveyStaticPods(directoryView(root, runProgram))
    expect(components.filter(({ isServing }) => isServing).map(({ name }) => name)).toEqual(['kube-scheduler'])
    const { causes } = await diagnosisOf({ node: 'cp-1', view: directoryView(root), isOn: true, components })
    expect(causes).toHaveLength(1)
    expect(causes[0]).toMatchObject({
      cause: 'etcd on cp-1 is not running: no space left on device',
      leadsTo: ['kube-apiserver on cp-1 is not running'],
    })
    expect(causes[0]?.evidence.at(-1)).toBe('log: no space left on device')
  },
)

test('the retry for a killed etcd also stops an API server that hangs without it', async () => {
  const causesWith = async (isRunning: boolean) => {
    const etcd = { name: 'etcd', isServing: false, isRunning: false, message: 'exited with code 137' }
    const components = [etcd, { name: 'kube-apiserver', isServing: false, isRunning, message: '' }]
    const files = { '/var/log/pods/kube-system_etcd-cp-1_0123/etcd/0.log': 'rejected connection: error EOF\n' }
    return (await diagnoseHosts([componentsCheck], [fakeHost('cp-1', { files }, { components })])).causes
  }
  const cause = 'etcd on cp-1 is not running: exited with code 137'
  expect(await causesWith(true)).toMatchObject([{ cause, retry: [expect.stringMatching(/kube-apiserver.*crictl stop/)] }])
  expect(await causesWith(false)).toMatchObject([{ cause, retry: ['systemctl restart kubelet'] }])
})

test('a component that lost its Lease is not blamed on its manifest', async () => {
  write(
    'var/log/pods/kube-system_kube-scheduler-cp-1_0123/kube-scheduler/0.log',
    '2026-01-02T00:00:00Z stderr F quorate: leader election lost\n',
  )
  const components = [{ name: 'kube-scheduler', isServing: false, isRunning: false, message: 'exited with code 1' }]
  const { causes } = await diagnosisOf({ node: 'cp-1', view: directoryView(root), isOn: true, components })
  expect(causes).toMatchObject([
    { cause: expect.stringContaining('could not renew its leader Lease'), remedy: expect.stringContaining('back-off') },
  ])
})

test('an unreadable manifest is reported with its path', async () => {
  write('broken/etc/kubernetes/manifests/etcd.yaml', 'spec: [')
  const components = await surveyStaticPods(directoryView(join(root, 'broken')))
  expect(components.find(({ name }) => name === 'etcd')).toMatchObject({
    isServing: false,
    message: expect.stringContaining('etcd.yaml cannot be read') as string,
  })
})

test('a store that refuses to start is reported with its own error and recovery steps', async () => {
  const logFile = join(root, 'store.log')
  const store = { name: 'store', isServing: false, message: 'down', startCommand: 'quorate start store' } as const
  const found = async () =>
    (await examine(hostChecks, { nowMs, hosts: [], shared: [{ ...store, fatalError: fatalErrorIn(logFile) }] })).found
  const unexplained = [{ cause: "the cluster's store is down", remedy: 'Start the store.', commands: ['quorate start store'] }]
  expect(await found()).toMatchObject(unexplained)

  const started = 'I0101 00:00:00.000000       1 etcd] "Serving"\n'
  const failed = `${started.repeat(1_000)}quorate: data.mdb is damaged: page 3\nRestore a snapshot.\n`
  write('store.log', failed)
  expect(await found()).toMatchObject([
    {
      cause: "the cluster's store is down: data.mdb is damaged: page 3",
      remedy: 'Restore a snapshot. If that is already done, start the store.',
    },
  ])

  write('store.log', failed + started)
  expect(await found()).toMatchObject(unexplained)
})

test('the path of a log in a bundle makes the doctor read no file of this machine', async () => {
  write('store.log', 'quorate: data.mdb is damaged\n')
  const store = { name: 'store', isServing: false, message: '', startCommand: '', logFile: join(root, 'store.log') } as const
  expect(await sharedParts.run({ nowMs, hosts: [], shared: [store] })).toMatchObject([{ cause: "the cluster's store is down" }])
})

test('a store that cannot be queried for alarms is listed as not checked', async () => {
  const storeAnswers = async () => [{ url: 'unix:///store.sock', node: 'store', problem: 'no response', isUnknown: true }]
  const { notChecked } = await examine(hostChecks, { nowMs, hosts: [], shared: [], storeAnswers })
  expect(notChecked).toEqual([{ check: 'store-alarms', why: 'cannot query etcd at unix:///store.sock: no response' }])
})

test('a store that is down is explained by its full disk, although its log says nothing', async () => {
  const store = { name: 'store', isServing: false, message: '', startCommand: 'quorate start store', fullDirectory: '/data/store' } as const
  expect(await sharedParts.run({ nowMs, hosts: [], shared: [store] })).toMatchObject([
    { cause: "the cluster's store is down: the disk of /data/store is full", remedy: expect.stringContaining('Free up space') },
  ])
})

test('after space was freed, the log still explains why the store is down', async () => {
  write('store.log', 'Write error: No space left on device position 24576, size 262144quorate: the disk of /data/store is full\n')
  const store = {
    name: 'store',
    isServing: false,
    message: '',
    startCommand: '',
    fatalError: fatalErrorIn(join(root, 'store.log')),
  } as const
  const [finding] = await sharedParts.run({ nowMs, hosts: [], shared: [store] })
  expect(finding?.cause).toBe("the cluster's store is down: the disk of /data/store is full")
})

test.each([
  ['Unknown', { verdict: 'inconclusive', causes: [], notChecked: [{ why: expect.stringContaining('etcd on cp-1 is unknown') }] }],
  ['Error', { verdict: 'unhealthy', causes: [{ cause: 'etcd on cp-1 is not running' }] }],
])('a component is reported as not running only if its state says so: %s', async (state, diagnosis) => {
  const status = { name: 'dev', components: [{ name: 'etcd', node: 'cp-1', state, ready: false }] } as unknown as ClusterStatus
  expect(await diagnosisOf(hostOf(status, { name: 'cp-1', role: 'control-plane', address: '', machine: 'on' }))).toMatchObject(diagnosis)
})

test.each([
  [28, 'etcd on cp-1 does not respond'],
  [7, 'etcd on cp-1 is not running'],
])('a probe that ends with the curl code %i means that %s', async (code, cause) => {
  const host = fakeHost('cp-1', { files: { '/etc/kubernetes/manifests/etcd.yaml': manifest('etcd', 1) }, programs: { curl: { code } } })
  expect((await diagnosisOf({ ...host, components: await surveyStaticPods(host.view) })).causes).toMatchObject([{ cause }])
})

test.each([
  ['--v=2', true, ['systemctl restart kubelet']],
  [`--${compactNodeFlag.name}`, true, []],
  [`--${compactNodeFlag.name}`, false, ['systemctl restart kubelet']],
])('the retry never restarts a kubelet that hosts a running etcd (%s, %s)', async (flag, isServing, retry) => {
  const unit = `LoadState=loaded\nActiveState=active\nExecStart={ path=/bin/kubelet ; argv[]=/bin/kubelet ${flag} --config=/config ; ignore_errors=no }`
  const components = [
    { name: 'etcd', isServing, message: '' },
    { name: 'kube-scheduler', isServing: false, message: '' },
  ]
  const host = fakeHost('cp-1', { files: { '/config': 'kind: KubeletConfiguration' }, programs: { 'show kubelet': unit } }, { components })
  expect((await diagnosisOf(host)).causes.at(-1)?.retry).toEqual(retry)
})
