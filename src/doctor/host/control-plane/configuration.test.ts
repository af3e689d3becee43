import { expect, test } from 'vitest'
import type { ClusterView } from '../../reads/cluster-view.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { diagnoseHosts } from '../../testdata/fake-view.js'
import { componentConfiguration } from './configuration.js'
import { type ComponentName, manifestPathOf } from './manifests.js'
import { apiServer, changed, controlPlane, manager, manifestsOf, pki, scheduler, type Setup } from './testdata/hosts.js'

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
