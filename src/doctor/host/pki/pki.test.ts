import { randomBytes } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { dayMs } from '../../../base/duration.js'
import { createCa, createLeaf, createSigningKey, type KeyPair, type LeafOptions } from '../../../pki/certificates.js'
import { createClusterPki, etcdMemberFiles } from '../../../pki/cluster-pki.js'
import { diagnoseHosts, fakeHost } from '../../testdata/fake-view.js'
import { components } from '../components.js'
import { certificates } from './certificates.js'
import { encryption } from './encryption.js'
import { cas, controlPlane, type Files, kubeconfig, nowMs, pki, rotatedPair, worker } from './testdata/kubeadm-cluster.js'

const healthy: Record<string, Files> = {
  'cp-1': await controlPlane(1),
  'cp-2': await controlPlane(2),
  'cp-3': await controlPlane(3),
  'worker-1': await worker('worker-1'),
}
const [otherCa, otherKeys] = [await createCa('kubernetes', { nowMs }), await createSigningKey()]
const longAgo = nowMs - 400 * dayMs
const apiServerManifest = '/etc/kubernetes/manifests/kube-apiserver.yaml'
const scheduler = '/etc/kubernetes/scheduler.conf'
const apiServer = {
  commonName: 'kube-apiserver',
  usages: ['server'],
  dnsNames: ['kubernetes.default.svc', 'api.example.com'],
  ipAddresses: ['10.96.0.1', '192.0.2.2'],
} as const
const kubelet = { commonName: 'system:node:worker-1', organizations: ['system:nodes'], usages: ['client'] } as const

type Options = LeafOptions & { readonly nowMs?: number }

async function pair(name: string, ca: KeyPair, options: Options): Promise<Files> {
  const { cert, key } = await createLeaf(ca, { nowMs, ...options })
  return { [`${pki}/${name}.crt`]: cert, [`${pki}/${name}.key`]: key }
}

async function rotated(options: Partial<Options>, ca = cas.ca): Promise<Files> {
  const { cert, key } = await createLeaf(ca, { ...kubelet, nowMs, ...options })
  return { [rotatedPair]: cert + key }
}

const original = (path: string, node = 'cp-2') => healthy[node]?.[path] ?? ''
const schedulerWith = async (options: Parameters<typeof kubeconfig>[1], user = 'system:kube-scheduler') => ({
  [scheduler]: await kubeconfig(user, { server: 'https://192.0.2.2:6443', ...options }),
})

function diagnosisOf(changes: Record<string, Files>, nodes = Object.keys(healthy), programs = {}) {
  const hosts = nodes.map((node) => fakeHost(node, { files: { ...healthy[node], ...changes[node] }, programs }))
  return diagnoseHosts([certificates, encryption], hosts, { nowMs })
}

async function onlyCause(...args: Parameters<typeof diagnosisOf>) {
  const { causes } = await diagnosisOf(...args)
  expect(causes.map(({ cause }) => cause)).toHaveLength(1)
  return causes[0]
}

describe('no false alarm', async () => {
  const bundle = { [`${pki}/ca.crt`]: otherCa.cert + cas.ca.cert }
  const bothKeys = { [`${pki}/sa.pub`]: cas.serviceAccount.publicKey + otherKeys.publicKey }
  test.each<[string, Record<string, Files>]>([
    ['a healthy cluster', {}],
    [
      'a CA rotation',
      {
        'cp-1': bundle,
        'cp-2': {
          ...bundle,
          ...(await pair('apiserver-kubelet-client', otherCa, { commonName: 'kube-apiserver-kubelet-client', usages: ['client'] })),
        },
        'cp-3': bundle,
      },
    ],
    [
      'a rotation of the ServiceAccount key',
      { 'cp-1': bothKeys, 'cp-2': { ...bothKeys, [`${pki}/sa.key`]: otherKeys.key }, 'cp-3': bothKeys },
    ],
    ['an external etcd CA', { 'cp-2': { [`${pki}/etcd/ca.key`]: undefined } }],
    ['a kubelet certificate with a short lifetime', { 'worker-1': await rotated({ days: 7 }) }],
    ['a node name with a domain', { 'worker-1': await rotated({ commonName: 'system:node:worker-1.example.com' }) }],
    ['a scheduler that uses the control plane endpoint', { 'cp-2': { [scheduler]: await kubeconfig('system:kube-scheduler') } }],
    [
      'a flag that names another file, which the manifest checks report',
      { 'cp-2': { [apiServerManifest]: original(apiServerManifest).replace('pki/apiserver.crt', 'pki/ca.crt') } },
    ],
  ])('%s', async (_, changes) => {
    expect(await diagnosisOf(changes)).toMatchObject({ causes: [], notChecked: [] })
  })
})

describe('one finding names the file and the node', async () => {
  test.each<[string, Files, RegExp]>([
    ['cp-2', await pair('apiserver', cas.ca, { ...apiServer, nowMs: longAgo }), /pki\/apiserver.crt on cp-2 has expired$/],
    ['cp-2', await pair('apiserver', cas.ca, { ...apiServer, nowMs: nowMs + dayMs }), /apiserver.crt on cp-2 is not valid yet$/],
    ['cp-2', await pair('apiserver', otherCa, apiServer), /apiserver.crt on cp-2 is signed by an unknown CA/],
    ['cp-2', await pair('apiserver', cas.ca, { ...apiServer, usages: ['client'] }), /lacks the extended key usage serverAuth$/],
    [
      'cp-2',
      await pair('apiserver', cas.ca, { ...apiServer, ipAddresses: ['192.0.2.2'] }),
      /\(SAN\) for 10.96.0.1 \(the IP address of the kubernetes Service\)$/,
    ],
    [
      'cp-2',
      {
        ...(await pair('apiserver', cas.ca, { ...apiServer, dnsNames: ['kubernetes.default.svc'] })),
        '/etc/kubernetes/super-admin.conf': await kubeconfig('root', { groups: ['system:masters'] }),
      },
      /api.example.com \(the control plane endpoint\)$/,
    ],
    [
      'cp-2',
      await pair('etcd/peer', cas.etcdCa, { commonName: 'cp-2', usages: ['server', 'client'] }),
      /peer.crt on cp-2 has no .* 192.0.2.2/,
    ],
    [
      'cp-2',
      await pair('apiserver-etcd-client', cas.ca, { commonName: 'x', usages: ['client'] }),
      /is signed by ca.crt instead of .*etcd\/ca.crt$/,
    ],
    [
      'cp-2',
      await pair('front-proxy-client', cas.frontProxyCa, { commonName: 'proxy', usages: ['client'] }),
      /CN=proxy, but --requestheader-allowed-names/,
    ],
    ['cp-2', { [apiServerManifest]: original(apiServerManifest).replace('names=front-proxy-client', 'names=proxy') }, /allows only proxy$/],
    ['cp-2', { [`${pki}/apiserver.key`]: otherKeys.key }, /apiserver.key on cp-2 has a key that does not match/],
    ['cp-2', { [`${pki}/etcd/server.key`]: undefined }, /etcd\/server.key on cp-2 does not exist$/],
    ['cp-2', { [`${pki}/etcd/server.crt`]: '' }, /etcd\/server.crt on cp-2 is empty$/],
    ['cp-2', { [`${pki}/apiserver.crt`]: original(`${pki}/apiserver.crt`).slice(0, 200) }, /apiserver.crt on cp-2 is corrupt/],
    ['cp-2', { [`${pki}/ca.crt`]: otherCa.cert }, /pki\/ca.crt on cp-2 is not the cluster's CA: .* on cp-1, cp-3 and worker-1$/],
    ['cp-2', { [`${pki}/ca.key`]: otherCa.key }, /ca.key on cp-2 is not the key of the cluster's CA/],
    [
      'cp-1',
      { [`${pki}/sa.key`]: otherKeys.key, [`${pki}/sa.pub`]: otherKeys.publicKey },
      /sa.key on cp-1 differs from the key on cp-2 and cp-3/,
    ],
    ['cp-2', { [`${pki}/sa.pub`]: otherKeys.publicKey }, /sa.pub on cp-2 differs/],
    ['cp-2', await controlPlane(2, await createClusterPki(nowMs)), /ca.crt on cp-2 is not the cluster's CA.*also affected/],
    [
      'cp-2',
      await schedulerWith({ server: 'https://192.0.2.2:6444' }),
      /scheduler.conf on cp-2 has the server .*:6444, but the API server is at .*:6443$/,
    ],
    [
      'cp-2',
      await schedulerWith({}, 'scheduler'),
      /scheduler.conf on cp-2 has the subject CN=scheduler, but needs CN=system:kube-scheduler$/,
    ],
    ['cp-2', await schedulerWith({ nowMs: longAgo }), /scheduler.conf on cp-2 has expired$/],
    [
      'cp-2',
      { [scheduler]: original(scheduler).replace(/(authority-data: ).*/, `$1${btoa(otherCa.cert)}`) },
      /^certificate-authority-data in .*scheduler.conf on cp-2 is not/,
    ],
    ['cp-2', { [scheduler]: 'clusters: [' }, /scheduler.conf on cp-2 is not a valid kubeconfig/],
    [
      'cp-2',
      { '/etc/kubernetes/admin.conf': await kubeconfig('kubernetes-admin') },
      /admin.conf on cp-2 .* needs O=kubeadm:cluster-admins/,
    ],
    ['worker-1', await rotated({ nowMs: longAgo }), /kubelet.conf on worker-1 has expired$/],
    ['worker-1', await rotated({ organizations: ['nodes'] }), /current.pem on worker-1 .* needs O=system:nodes, CN=system:node:worker-1$/],
    ['worker-1', await rotated({ commonName: 'system:node:worker-2' }), /CN=system:node:worker-2, but needs/],
    ['worker-1', await rotated({}, otherCa), /current.pem on worker-1 is signed by an unknown CA/],
    ['worker-1', { [rotatedPair]: undefined }, /current.pem on worker-1 does not exist$/],
    ['worker-1', { [`${pki}/ca.crt`]: otherCa.cert }, /ca.crt on worker-1 is not the cluster's CA/],
  ])('%s: $2', async (node, files, cause) => {
    // Each host costs time, so the others take part only if the file is one that they share.
    const needsPeers = Object.keys(files).some((path) => /\/(ca|sa)\./.test(path))
    const found = await onlyCause({ [node]: files }, needsPeers ? undefined : [...new Set(['cp-2', node])])
    expect(found?.cause).toMatch(cause)
    expect(found?.isRisk).toBeUndefined()
    expect(found?.commands).not.toEqual([])
  })
})

test('a cluster that is a year old is one finding, with kubeadm commands for each node', async () => {
  const found = await onlyCause({ 'cp-1': await controlPlane(1, cas, longAgo), 'cp-2': await controlPlane(2, cas, longAgo) })
  expect(found?.cause).toMatch(/^22 certificates on cp-1 and cp-2 have expired: apiserver.crt, .* and kubelet.conf$/)
  expect(found?.commands.filter((command) => command.endsWith(' && kubeadm certs renew all'))).toHaveLength(2)
  expect(found?.commands.join()).not.toContain('quorate')
})

test.each<[Files, RegExp, RegExp]>([
  [await schedulerWith({ nowMs: longAgo }), /scheduler.conf on cp-2 has expired$/, /^quorate up dev$/],
  [
    { '/etc/kubernetes/kubelet.conf': '' },
    /kubelet.conf on cp-2 is empty$/,
    /^quorate kubeconfig user .* --rootfs .* quorate start cp-2 -c dev$/,
  ],
  [
    { '/etc/kubernetes/kubelet.conf': original('/etc/kubernetes/kubelet.conf').replace(':6443', ':6444') },
    /kubelet.conf on cp-2 has the server/,
    /^cp .* && kubectl config set-cluster .* quorate start cp-2 -c dev$/,
  ],
])('a node that is only a directory gets its own commands: $1', async (files, cause, commands) => {
  const host = fakeHost('cp-2', { files: { ...healthy['cp-2'], ...files } })
  const { causes } = await diagnoseHosts([certificates], [{ ...host, view: { ...host.view, canRun: false } }], { nowMs, cluster: 'dev' })
  expect(causes.map((each) => [each.cause, each.commands.join(' && ')])).toEqual([
    [expect.stringMatching(cause), expect.stringMatching(commands)],
  ])
})

test('a certificate that expires soon is a risk', async () => {
  const found = await onlyCause({ 'cp-2': await pair('apiserver', cas.ca, { ...apiServer, days: 20 }) })
  expect(found).toMatchObject({
    isRisk: true,
    commands: [
      expect.stringMatching(/tar .* etc\/kubernetes\/pki .*\/admin.conf .* && kubeadm certs renew apiserver$/),
      expect.stringContaining('crictl stop'),
    ],
  })
})

test('an expired CA is the cause, and not the certificates that it signed', async () => {
  const createdMs = nowMs - 3_700 * dayMs
  const files = await controlPlane(1, { ...cas, ca: await createCa('kubernetes', { nowMs: createdMs }) }, nowMs - 100 * dayMs)
  expect((await onlyCause({ 'cp-1': files }, ['cp-1']))?.cause).toBe(`the CA certificate ${pki}/ca.crt on cp-1 has expired`)
})

test('a single node takes its CA from its kubeconfigs', async () => {
  for (const node of ['cp-1', 'worker-1']) {
    const found = await onlyCause({ [node]: { [`${pki}/ca.crt`]: otherCa.cert } }, [node])
    expect(found?.cause).toMatch(/ca.crt on \S+ is not the cluster's CA: it differs from the CA in/)
  }
})

test('an etcd member that runs as a service is checked by its files', async () => {
  const pairs = await etcdMemberFiles(cas, { nodeName: 'etcd-1', ipAddresses: [] }, longAgo)
  const files = Object.fromEntries(
    Object.entries({ ...pairs, 'etcd/ca.crt': cas.etcdCa.cert }).map(([name, text]) => [`${pki}/${name}`, text]),
  )
  expect(await onlyCause({ 'etcd-1': files }, ['cp-1', 'etcd-1'])).toMatchObject({
    cause: '2 certificates on etcd-1 have expired: etcd/server.crt and etcd/peer.crt',
    commands: [],
  })
})

test('an API server that presents an expired certificate after the renewal must restart', async () => {
  const { cert } = await createLeaf(cas.ca, { ...apiServer, nowMs: longAgo })
  const found = await onlyCause({}, ['cp-2'], { s_client: cert })
  expect(found?.cause).toMatch(/^kube-apiserver on cp-2 still uses the old certificate/)
  expect(found?.isRisk).toBeUndefined()
})

test('a component that fails as a result is an effect', async () => {
  const files = { ...healthy['cp-2'], [`${pki}/etcd/server.crt`]: '' }
  const failing = ['etcd', 'kube-apiserver'].map((name) => ({ name, isServing: false, message: '' }))
  const { causes } = await diagnoseHosts([certificates, components], [fakeHost('cp-2', { files }, { components: failing })], { nowMs })
  expect(causes).toMatchObject([{ check: 'host-certificates', leadsTo: { length: 2 } }])
})

test('an unreadable host is reported as not checked, and hides nothing on the others', async () => {
  const { causes, notChecked } = await diagnosisOf({ 'cp-1': { [`${pki}/ca.key`]: null }, 'cp-2': { [`${pki}/apiserver.crt`]: '' } })
  expect(causes).toHaveLength(1)
  expect(notChecked).toContainEqual({ check: 'host-certificates', why: expect.stringContaining('ca.key') })
})

describe('encryption', () => {
  const key = (name: string, bytes = 32) => ({ name, secret: randomBytes(bytes).toString('base64') })
  const [old, next] = [key('old'), key('next')]
  const path = `${pki}/encryption.yaml`
  const using = (node: string, ...keys: object[]): Record<string, Files> => ({
    [node]: {
      [apiServerManifest]: original(apiServerManifest, node).replace(
        /^( *- )--etcd-servers/m,
        `$1--encryption-provider-config=${path}\n$&`,
      ),
      [path]: JSON.stringify({
        apiVersion: 'apiserver.config.k8s.io/v1',
        kind: 'EncryptionConfiguration',
        resources: [{ resources: ['secrets'], providers: [{ aescbc: { keys } }, { identity: {} }] }],
      }),
    },
  })
  const others = { ...using('cp-2', next, old), ...using('cp-3', next, old) }

  test('the same configuration everywhere is healthy', async () => {
    expect((await diagnosisOf({ ...others, ...using('cp-1', next, old) })).causes).toEqual([])
  })

  test.each<[Record<string, Files>, RegExp, object]>([
    [using('cp-1', key('next', 31), old), /on cp-1 is invalid: .*keys\[0\].secret.*got 31/, {}],
    [using('cp-1', { name: 'next', secret: 'not-base64!' }), /on cp-1 is invalid: .*base64/, {}],
    [{ 'cp-1': { ...using('cp-1')['cp-1'], [path]: 'resources: [' } }, /encryption.yaml on cp-1 is invalid/, {}],
    [{}, /has --encryption-provider-config on cp-2 and cp-3, but not on cp-1: cp-1 cannot read/, { commands: [] }],
    [
      using('cp-1', old),
      /on cp-1 differs from the one on cp-2 and cp-3: cp-1 cannot read the secrets .* aescbc key next$/,
      { commands: { length: 2 } },
    ],
    [using('cp-1', key('next'), old), /the secret of that key differs$/, { commands: [] }],
    [using('cp-1', old, next), /their order differ/, { isRisk: true }],
  ])('$1', async (first, cause, more) => {
    const found = await onlyCause({ ...others, ...first })
    expect(found).toMatchObject({ cause: expect.stringMatching(cause), ...more })
    expect(JSON.stringify(found)).not.toContain(next.secret)
  })

  test('a key that was removed too early is found in the log', async () => {
    const log = '/var/log/pods/kube-system_kube-apiserver-cp-1_0/kube-apiserver/0.log'
    const line = 'failed to list *core.Secret: unable to transform key "/registry/secrets/shop/db": no matching prefix found'
    const found = await onlyCause({ 'cp-1': { ...using('cp-1', next)['cp-1'], [log]: line } }, ['cp-1'])
    expect(found?.cause).toMatch(/encryption.yaml on cp-1 lacks the key .* \/registry\/secrets\/shop\/db$/)
  })
})
