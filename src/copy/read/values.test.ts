import fc from 'fast-check'
import { expect, it } from 'vitest'
import { validationErrors } from '../../api/validation/testdata/validate.js'
import { confidentialTemplates, suspiciousNames } from '../testdata/confidential.js'
import { removeValues } from './values.js'

it('keeps valid objects valid, and keeps the annotations that components read', () => {
  const property = fc.property(confidentialTemplates, suspiciousNames, (template, name) => {
    const spec = { selector: { matchLabels: template.metadata.labels }, template }
    const webhook = {
      name: 'a.example.com',
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      clientConfig: { url: 'https://a.test/canary' },
    }
    const objects = {
      '/pods': { kind: 'Pod', ...template },
      'apps/deployments': { kind: 'Deployment', spec },
      'apps/daemonsets': { kind: 'DaemonSet', spec },
      '/secrets': { kind: 'Secret', type: 'kubernetes.io/ssh-auth', data: { 'ssh-privatekey': 'canaryAA' } },
      'storage.k8s.io/storageclasses': { kind: 'StorageClass', provisioner: 'example.com', parameters: { [name]: 'canary' } },
      'admissionregistration.k8s.io/validatingwebhookconfigurations': { kind: 'ValidatingWebhookConfiguration', webhooks: [webhook] },
    }
    for (const [resource, fields] of Object.entries(objects)) {
      const object = { ...fields, metadata: { ...fields.metadata, name } }
      const redacted = removeValues(structuredClone(object))
      expect([validationErrors(resource, object), validationErrors(resource, redacted)]).toEqual([[], []])
      expect(JSON.stringify(redacted)).not.toContain('canary')
    }
    const { metadata } = removeValues(structuredClone(template))
    expect(metadata.annotations).toEqual({ ...template.metadata.annotations, 'example.com/note': expect.stringMatching(/^removed-/) })
  })
  fc.assert(property, { seed: 1, numRuns: 200 })
})

it.each([
  { kind: 'StorageClass', metadata: {}, parameters: { storageAccountType: 'Premium_ZRS' } },
  { kind: 'IngressClass', metadata: {}, spec: { parameters: { kind: 'Config', name: 'a' } } },
  { kind: 'ResourceSlice', metadata: {}, spec: { devices: [{ attributes: { options: { string: 'a' } } }] } },
  { kind: 'Job', metadata: { annotations: { 'argocd.argoproj.io/hook': 'PreSync', 'helm.sh/hook': 'test' } } },
  {
    kind: 'Pod',
    metadata: { namespace: 'kube-system', name: 'kube-controller-manager-a' },
    spec: { containers: [{ args: ['--node-monitor-grace-period=20s'] }] },
  },
])('keeps the values of a $kind that decide an outcome', (object) => {
  expect(removeValues(structuredClone(object))).toEqual(object)
})

it('keeps the time since which a Namespace enforces Pod Security', () => {
  const managedFields = ['enforce', 'enforce-version', 'warn'].map((label, at) => ({
    time: `202${at}-01-01T00:00:00Z`,
    fieldsV1: { 'f:metadata': { 'f:labels': { [`f:pod-security.kubernetes.io/${label}`]: {} } } },
  }))
  const { metadata } = removeValues({ kind: 'Namespace', metadata: { uid: 'a', managedFields } })
  expect(Object.values(metadata.annotations)).toEqual(['2021-01-01T00:00:00Z'])
})

const pod = (spec, metadata = {}) => ({ kind: 'Pod', metadata, spec })
const withoutNumbers = (value) => JSON.parse(JSON.stringify(value).replaceAll(/removed-\d+/g, '*'))

it.each([
  [
    { kind: 'Secret', type: 'kubernetes.io/tls', data: { a: 'x' }, stringData: { b: 'x' } },
    { data: { a: '' }, stringData: { b: '' } },
  ],
  [
    { kind: 'ConfigMap', data: { a: 'x' }, binaryData: { b: 'x' } },
    { data: { a: '' }, binaryData: { b: '' } },
  ],
  [{ kind: 'IngressClass', metadata: { annotations: { a: 'x' } } }, { metadata: { annotations: { a: '*' } } }],
  [
    { kind: 'ResourceClaim', status: { devices: [{ device: 'a', data: { attributes: { key: 'x' } } }] } },
    { status: { devices: [{ device: 'a' }] } },
  ],
  [{ kind: 'Other', type: 'x', data: { a: 'x' } }, {}],
  [{ kind: 'ControllerRevision', data: { a: 'x' } }, { data: undefined }],
  [{ kind: 'ControllerRevision', metadata: { uid: 'a' }, data: { env: [{ value: 'x' }] } }, { data: { env: [{ value: '*' }] } }],
  [{ kind: 'Pod', metadata: { uid: 'a', managedFields: [{}], labels: { args: 'x' } } }, { metadata: { uid: 'a', labels: { args: 'x' } } }],
])('removes the data of %j', (fields, changes) => {
  const object = { metadata: {}, ...fields }
  expect(withoutNumbers(removeValues(structuredClone(object)))).toEqual({ ...object, ...changes })
})

it.each([
  [
    'env',
    [{ name: 'A', value: 'one\ntwo' }, { value: '' }, { valueFrom: {} }, null],
    [{ name: 'A', value: '*' }, { value: '' }, { valueFrom: {} }, null],
  ],
  ['httpHeaders', [{ name: 'A', value: 'xy' }], [{ name: 'A', value: '*' }]],
  ['mountOptions', ['password=x', '', 5], ['*', '', 5]],
  ['command', ['/bin/app', 'login', '--user=a\nb', '--debug', '-px'], ['/bin/app', '*', '--user=*', '--debug', '*']],
  ['command', ['login secret'], ['*']],
  ['args', ['secret', 'x--secret', '--secret!', '--config=/etc/a'], ['*', '*', '*', '--config=*']],
  [
    'annotations',
    { 'kubectl.kubernetes.io/last-applied-configuration': '{}', a: 'x', b: 'true', c: 'false' },
    { a: '*', b: 'true', c: 'false' },
  ],
  ['parameters', { kind: 'x', name: 'x', password: 'x' }, { kind: '*', name: '*', password: '*' }],
  ['parameters', { kind: 'x', zone: 'a', zones: 'a', fsType: 'xfs' }, { kind: '*', zone: 'a', zones: 'a', fsType: 'xfs' }],
  ['parameters', { name: 'x', typeKey: 'x', secretType: 'x' }, { name: '*', typeKey: '*', secretType: '*' }],
  ['volumeAttributes', { kind: 'x', name: 'x' }, { kind: '*', name: '*' }],
  ['attachmentMetadata', { a: 'x' }, { a: '*' }],
  ['options', { a: 'x' }, { a: '*' }],
  ['capacity', { options: { value: '1' } }, { options: { value: '1' } }],
  ['counters', { options: { value: '1' } }, { options: { value: '1' } }],
  ['opaque', { driver: 'a', parameters: { a: ['x'] } }, { driver: 'a', parameters: {} }],
  ['terminated', { exitCode: 1, message: 'x' }, { exitCode: 1 }],
  ['waiting', { message: 'x' }, {}],
  ['gitRepo', { repository: 'https://a:x@example.com' }, { repository: '*' }],
  ['clientConfig', { url: 'https://example.com/hook/x' }, { url: 'https://example.com/*' }],
  ['httpGet', { path: '/ready?key=x', httpHeaders: [{ value: 'x' }] }, { path: '/ready?*', httpHeaders: [{ value: '*' }] }],
  ['other', null, null],
])('turns %s: %j into %j', (name, value, expected) => {
  expect(withoutNumbers(removeValues(pod({ items: [{ [name]: value }] })).spec.items)).toEqual([{ [name]: expected }])
})

const stopping = (command, env?) =>
  removeValues(pod({ containers: [{ env, lifecycle: { preStop: { exec: { command } } } }] })).spec.containers[0]

it.each([
  [['sh', '-c', 'login secret; sleep 0.5m'], undefined, ['sh', '-c', 'sleep 30', '*']],
  [
    ['sh', '-c', 'sleep $DELAY'],
    [null, { name: 'DELAY', value: '7' }],
    ['sh', '-c', 'sleep 7', '*'],
  ],
  [['sleep', 5], 'invalid', ['sh', '-c', 'sleep 5', '*']],
  [['sh', '-c', 'sleep $DELAY'], [{ name: 'DELAY', value: 'secret' }], ['sh', '*', '*']],
  ['invalid', undefined, 'invalid'],
])('keeps only the time for which the preStop command %j sleeps', (command, env, expected) => {
  expect(withoutNumbers(stopping(command, env)).lifecycle.preStop.exec.command).toEqual(expected)
})

it('keeps preStop commands distinct that sleep equally long', () => {
  const [a, b, again] = ['a', 'b', 'a'].map((word) => JSON.stringify(stopping(['sh', '-c', `sleep 5; ${word}`])))
  expect([a === again, a === b]).toEqual([true, false])
})

it('gives equal values, and only those, the same placeholder', () => {
  const [a, b, again] = removeValues(pod({ args: ['a', 'b', 'a'] })).spec.args
  expect([a === again, a === b]).toEqual([true, false])
})

const inSystem = (metadata) => ({ namespace: 'kube-system', ...metadata })

it.each([
  ['Pod', { annotations: { 'kubernetes.io/config.mirror': 'hash' } }, true],
  ['Pod', inSystem({ labels: { tier: 'control-plane' } }), true],
  ['Pod', inSystem({ name: 'etcd-a' }), true],
  ['Pod', inSystem({ name: 'my-etcd-a', labels: { tier: 'node' } }), false],
  ['Pod', inSystem({}), false],
  ['Pod', { namespace: 'shop', name: 'etcd-a', labels: { tier: 'control-plane' } }, false],
  ['Deployment', inSystem({ name: 'etcd-a' }), false],
])('keeps the known flags of a %s with %j: %s', (kind, metadata, keeps) => {
  const { spec } = removeValues({ kind, metadata, spec: { args: ['--cluster-cidr=10.0.0.0/8'] } })
  expect(withoutNumbers(spec.args)).toEqual([keeps ? '--cluster-cidr=10.0.0.0/8' : '--cluster-cidr=*'])
})

it.each([
  [['--etcd-servers=https://bob:secret@a,https://b'], ['--etcd-servers=https://a,https://b']],
  [
    ['--config', '/etc/a', '--token', 'x'],
    ['--config', '/etc/a', '--token', '*'],
  ],
  [
    ['--config-key=x', 'x--config', 'x'],
    ['--config-key=*', '*', '*'],
  ],
  [
    ['--leader-elect', 'x', '--config={"key":"x"}', '--leader-elect-token=x', '--etcd-servers=https://a?key=x', '--cluster-cidr=x'],
    ['--leader-elect', '*', '--config=*', '--leader-elect-token=*', '--etcd-servers=*', '--cluster-cidr=*'],
  ],
  [['--initial-cluster=a=https://10.0.0.1:2380,b=https://[fd00::1]:2380', '--node-monitor-grace-period', '1m30s']],
  [['--node-eviction-rate=1', '--default-not-ready-toleration-seconds=1', '--leader-elect=true', '--leader-elect-retry-period=1s']],
])('a control plane pod with %j keeps only the known values', (args, expected = args) => {
  expect(withoutNumbers(removeValues(pod({ args }, inSystem({ name: 'etcd-a' }))).spec.args)).toEqual(expected)
})
