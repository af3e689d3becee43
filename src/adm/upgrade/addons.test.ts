import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import { serviceAccountKubeconfig } from '../../pki/kubeconfig.js'
import { recordOf, withRecord } from '../objects/applied.js'
import { objectChange } from './addons.js'

interface Fields {
  readonly container?: object
  readonly pod?: object
  readonly annotations?: object
}

const startupProbe = { exec: { command: ['true'] } }

function workload({ container, pod, annotations }: Fields = {}, name = 'quorate-network', kind = 'DaemonSet'): KubeObject {
  const main = {
    name: 'main',
    image: 'quorate/main:new',
    imagePullPolicy: 'IfNotPresent',
    command: ['main'],
    startupProbe,
    livenessProbe: { ...startupProbe, timeoutSeconds: 15 },
  }
  const template = {
    metadata: { annotations: { own: '1', ...annotations } },
    spec: { hostPID: true, containers: [{ ...main, ...container }], ...pod },
  }
  return { apiVersion: 'apps/v1', kind, metadata: { name, namespace: 'kube-system' }, spec: { template } } as KubeObject
}

const generated = (object = workload(), patched?: KubeObject): KubeObject => withRecord(patched ?? object, { generated: object, patched })
const withFlag = (flag: string): KubeObject => workload({ container: { args: [flag] } })

describe.each([true, false])('a workload (record: %s)', (hasRecord) => {
  const changeOf = (fields: Fields, name?: string, kind?: string) => {
    const [edited, plain] = [workload(fields, name, kind), workload({}, name, kind)]
    return objectChange(hasRecord ? withRecord(edited, { generated: plain }) : edited, generated(plain), [])
  }

  it.each<Fields>([
    { pod: { restartPolicy: 'Always' } },
    { container: { image: 'quorate/main:old' } },
    { container: { args: ['--backend=auto'] } },
    { annotations: { 'quorate.dev/api-server': 'old', 'quorate.dev/configuration-digest': 'old' } },
  ])('has no edit with %j', (fields) => {
    expect(changeOf(fields).object).toEqual(changeOf({}).object)
    expect(changeOf(fields).change).toMatchObject({ path: 'DaemonSet kube-system/quorate-network', kept: [], conflicts: [] })
  })

  it.each<[Fields, string[], string]>([
    [{ container: { image: 'mirror/main' } }, ['image'], 'mirror/main'],
    [{ container: { workingDir: 'quorate/here' } }, ['workingDir'], 'quorate/here'],
    [{ container: { args: ['--mtu', '1300'] } }, ['--mtu'], '--mtu=1300'],
    [{ annotations: { 'kubectl.kubernetes.io/restartedAt': 'today' } }, [], 'today'],
  ])('keeps %j', (fields, kept, text) => {
    const { object, change } = changeOf(fields)
    expect(change?.kept).toEqual(kept)
    expect(JSON.stringify(object)).toContain(text)
  })

  it('has the settings of early releases as edits only with a record', () => {
    const early = { container: { startupProbe: undefined, livenessProbe: startupProbe }, pod: { hostPID: undefined } }
    const others = ['hostPID', 'livenessProbe.timeoutSeconds']
    expect(changeOf(early).change?.kept.toSorted()).toEqual(hasRecord ? [...others, 'startupProbe'] : [])
    expect(changeOf(early, 'coredns', 'Deployment').change?.kept.toSorted()).toEqual(hasRecord ? [...others, 'startupProbe'] : others)
  })
})

it('lets the kube-proxy of an earlier release check its feature gates', () => {
  const withEnv = (...names: string[]) => workload({ container: { env: names.map((name) => ({ name, value: 'true' })) } }, 'kube-proxy')
  const { object, change } = objectChange(withEnv('NODE_NAME'), generated(withEnv('NODE_NAME', 'QUORATE_CHECK_FEATURE_GATES')), [])
  expect(change?.kept).toEqual([])
  expect(object).toMatchObject({ spec: { template: { spec: { containers: [{ env: [{}, { name: 'QUORATE_CHECK_FEATURE_GATES' }] }] } } } })
})

it('changes a value that an earlier release has recorded', () => {
  const { object, change } = objectChange(generated(withFlag('--v=1')), generated(withFlag('--v=2')), [])
  expect(change).toMatchObject({ kept: [], conflicts: [] })
  expect(recordOf(object as KubeObject)).toMatchObject({ generated: JSON.parse(JSON.stringify(withFlag('--v=2'))) })
})

it('keeps earlier patches until new patches replace them', () => {
  const patched = (flag: string): KubeObject => generated(workload(), withFlag(flag))
  const first = objectChange(patched('--v=1'), generated(), [])
  expect(first.change?.kept).toEqual(['--v'])
  const second = objectChange(first.object, patched('--v=2'), [])
  for (const { change } of [second, objectChange(second.object, patched('--v=3'), [])])
    expect(change).toMatchObject({ kept: [], conflicts: [] })
  expect(objectChange(first.object, generated(withFlag('--v=2')), []).change?.conflicts).toEqual(['--v'])
  expect(objectChange(withFlag('--v=1'), patched('--v=2'), []).change?.conflicts).toEqual(['--v'])
})

it.each([
  ['Role', 'rules'],
  ['ClusterRole', 'rules'],
  ['RoleBinding', 'subjects'],
  ['ClusterRoleBinding', 'subjects'],
])('restores the permissions of a %s, and keeps added ones and metadata', (kind, field) => {
  const wanted = { kind, metadata: { name: 'a', labels: { own: '1' }, annotations: { own: '1' } }, [field]: [{ a: 1 }, { b: 1 }] }
  const metadata = { labels: { mine: '1' }, annotations: { mine: '1' } }
  const both = { mine: '1', own: '1' }
  expect(objectChange({ metadata, [field]: [{ c: 1 }, { a: 1 }] }, wanted, [])).toEqual({
    object: { kind, metadata: { name: 'a', labels: both, annotations: both }, [field]: [{ a: 1 }, { b: 1 }, { c: 1 }] },
  })
  expect(objectChange({ metadata: {}, [field]: null }, wanted, [])).toEqual({ object: wanted })
})

it.each([{ kind: 'Service' }, { kind: 'ConfigMap', data: { Corefile: '' } }])('creates %j, but never changes it', (fields) => {
  const wanted = { ...fields, metadata: {} }
  expect([objectChange(undefined, wanted, []), objectChange({ metadata: {} }, wanted, [])]).toEqual([{ object: wanted }, {}])
})

it("replaces a kubeconfig unless it names another server than Quorate's, and keeps other keys", () => {
  const data = (server: string) => ({ 'kubeconfig.conf': JSON.stringify(serviceAccountKubeconfig(server)) })
  const configMap = (fields?: object) => ({ kind: 'ConfigMap', metadata: { namespace: 'a', name: 'b' }, data: fields })
  const change = (fields?: object) => objectChange(configMap(fields), configMap(data('https://new')), ['https://new', 'https://old'])
  for (const fields of [undefined, data('https://old'), { 'kubeconfig.conf': 'clusters: []' }])
    expect(change(fields)).toEqual({ object: expect.objectContaining({ data: data('https://new') }) })
  const edited = { ...data('https://mine'), notes: 'mine' }
  expect(change(edited)).toMatchObject({
    object: { data: edited },
    change: { path: 'ConfigMap a/b', kept: ['kubeconfig.conf'], conflicts: [] },
  })
})
