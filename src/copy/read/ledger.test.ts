import { symlinkSync } from 'node:fs'
import { basename, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { stringify } from 'yaml'
import { inputLine } from '../../base/input-account.js'
import { readChanges, readFileCopy } from './files.js'
import { Ledger } from './ledger.js'
import { readSavedFiles } from './saved-files.js'
import { tarOf, zipOf } from './testdata/archives.js'
import { directoryWith, dumpedLog, exported, fileWith } from './testdata/files.js'

const node = exported('v1', 'Node', 'one')
const pod = (name, namespace = 'shop', metadata = {}) =>
  exported('v1', 'Pod', name, { spec: { containers: [{ name: 'app', image: 'app' }] } }, { namespace, ...metadata })
const deployment = (replicas, metadata = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', ...metadata },
  spec: { replicas },
})
const list = (...items) => ({ apiVersion: 'v1', items, kind: 'List' })
const untyped = ({ apiVersion: _, kind: __, ...fields }) => fields

async function read(...paths) {
  const { objects, manifests, gaps, input } = await readFileCopy(paths)
  // The other omissions concern only some uses, such as the kinds that these small exports lack.
  const omitted = gaps
    .flatMap((gap) => gap.omitted ?? [])
    .filter(({ limit }) => !limit)
    .map(({ subject }) => basename(subject))
  return { names: [...objects, ...manifests].map(({ kind, metadata }) => `${kind} ${metadata.name}`), manifests, omitted, gaps, input }
}
const beside = (files) => read(directoryWith({ 'a.json': node, ...files }))

it('gives every file a status', async () => {
  const { input } = await beside({ '.hidden': '', 'README.md': '# Shop', 'b.json': node, 'web.yaml': 'kind: Pod\na: [' })
  expect(inputLine(input)).toBe('Input used: 2 files. Irrelevant: 2 files, 1 duplicate. Unread: 1 file.')
  expect(input).toMatchObject({ used: 2, irrelevant: 3, unread: 1 })
})

describe('the other files of a repository', () => {
  const custom = (apiVersion, kind, spec) => ({ apiVersion, kind, metadata: { name: 'a' }, spec })
  it.each([
    ['off.yaml', '# Switched off.\n---\n'],
    ['tsconfig.json', '{\n // Checks\n "strict": true,\n /* Output */ "outDir": "out"\n}\n'],
    ['playbook.yml', '- name: a\n  shell: {{ command }} | b: c\n'],
    ['values.yaml', 'kind: Deployment\nreplicaCount: 2\n'],
    ['values-prod.yaml', ''],
    ['ingress.yaml', ''],
    ['settings.yaml', '{{- if .Values.a }}\napiVersion: v1\nkind: ConfigMap\n{{- end }}\n'],
    ['scan.yaml', custom('image.toolkit.fluxcd.io/v1', 'ImageRepository', { image: 'a' })],
    ['database.yaml', custom('rds.example.com/v1', 'Instance', { forProvider: { size: 20 } })],
    ['machines.yaml', custom('kops.k8s.io/v1alpha2', 'InstanceGroup', { image: 'ubuntu' })],
    ['pod.json.bak', pod('old')],
    ['pod.txt', deployment(1)],
    ['node_modules/a/pod.json', pod('fixture')],
    ['tool.jar', zipOf({ 'pod.json': pod('packed') })],
    ['data.csv.xz', Buffer.from('fd377a585a00', 'hex')],
    ['charts/db.tgz', zipOf({ 'db/Chart.yaml': 'name: db', 'db/templates/a.yaml': '{{- if .a }}\nkind: Pod\n{{- end }}' })],
  ])('%s changes nothing', async (name, content) => {
    expect(await beside({ [name]: content })).toMatchObject({ names: ['Node one'], omitted: [] })
  })

  it.each([
    ['web.yaml', ''],
    ['web.yaml', 'apiVersion: a.test/v1\nkind: Queue\nspec:\n  replicas: [\n'],
    ['web.yaml', Buffer.alloc(64)],
    ['web.yaml', 'version https://git-lfs.github.com/spec/v1\nsize 9\n'],
    ['web.yaml.xz', Buffer.from('fd377a585a00', 'hex')],
    ['web.zip', zipOf({ 'a.json': node }).subarray(0, -30)],
  ])('an unreadable %s is an omission', async (name, content) => {
    expect((await beside({ [name]: content })).omitted).toEqual([name])
  })
})

describe('duplicates', () => {
  it('names both files that define an object differently', async () => {
    const { omitted, gaps } = await beside({ 'prod/web.json': deployment(1), 'staging/web.json': deployment(3) })
    expect(omitted).toEqual(['web'])
    expect(gaps[0].message).toMatch(/prod.web.json and .*staging.web.json/)
  })

  const service = (uid) => exported('v1', 'Service', 'db', {}, { uid })
  const settings = (data) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data })
  it.each([
    ['only other labels', deployment(1), deployment(1, { labels: { stage: 'test' } }), false],
    ['other needs', deployment(2), deployment(2, { annotations: { 'quorate.dev/needs-replicas': '2' } }), true],
    ['a kind that decides nothing', settings({ a: '' }), settings({ b: '' }), false],
    ['the same UID', service('a'), service('a'), false],
    ['two clusters', service('a'), service('b'), true],
    ['a replaced pod', pod('db-0'), pod('db-0', 'shop', { uid: 'new', creationTimestamp: '2025-02-01T00:00:00Z' }), false],
    ['two pods of the same age', pod('db-0'), pod('db-0', 'shop', { uid: 'other' }), true],
  ])('%s', async (_, first, second, isOmitted) => {
    expect((await beside({ 'b.json': first, 'c.json': second })).omitted.length > 0).toBe(isOmitted)
  })
})

describe('several sources', () => {
  const forms = {
    file: async (object) => fileWith(object),
    directory: async (object) => directoryWith({ 'web.json': object }),
    archive: async (object) => fileWith(await tarOf({ 'web.json': object })),
    kustomization: async (object) => directoryWith({ 'kustomization.yaml': 'resources: [web.json]', 'web.json': object }),
  }
  it.each(Object.keys(forms))('a later %s overrides an earlier one', async (form) => {
    const { manifests, gaps, input } = await read(await forms[form](deployment(4)), await forms[form](deployment(1)))
    expect(manifests).toMatchObject([{ spec: { replicas: 1 } }])
    expect(gaps.flatMap(({ omitted = [] }) => omitted)).toEqual([])
    expect(input.entries.at(-1)).toMatchObject({ part: 'duplicate', examples: ['Deployment default/web'] })
    expect(input.entries).toContainEqual(
      expect.objectContaining({ status: 'irrelevant', reason: 'A later source overrides these objects' }),
    )
  })

  it('an equal object is no override', async () => {
    const { input } = await read(fileWith(deployment(1)), fileWith(deployment(1)))
    expect(input.entries.at(-1).reason).toBe('The files have these objects more than once')
  })

  it('a conflict inside one of them stays', async () => {
    const both = directoryWith({ 'a.json': deployment(1), 'b.json': deployment(2) })
    expect((await read(both, fileWith(deployment(3)))).omitted).toEqual(['web'])
    expect((await read(fileWith(deployment(3)), both)).omitted).toEqual(['web'])
  })

  it('the exports of two clusters conflict', async () => {
    expect((await read(fileWith(pod('db')), fileWith(pod('db', 'shop', { uid: 'other' })))).omitted).toEqual(['db'])
  })

  it('a change is never dropped for a later one', async () => {
    await expect(readChanges([fileWith(deployment(1)), fileWith(deployment(2))])).rejects.toThrow('differently')
  })
})

describe('packed and linked files', () => {
  it('reads compressed files, nested archives and an export of any name', async () => {
    const artifact = zipOf({ 'export.tar.gz': gzipSync(await tarOf({ 'c.json': pod('c') })) })
    const files = {
      'b.json.gz': gzipSync(JSON.stringify(pod('b'))),
      'c.zip': artifact,
      dump: `$ kubectl get po -o yaml\n${stringify(pod('d'))}`,
    }
    expect(await beside(files)).toMatchObject({ names: ['Node one', 'Pod b', 'Pod c', 'Pod d'], omitted: [] })
    expect((await read(fileWith(artifact))).names).toEqual(['Pod c'])
  })

  it('reads a zip that was padded for a pipe', async () => {
    expect((await read(fileWith(Buffer.concat([zipOf({ 'a.json': node }), Buffer.alloc(3_000)])))).names).toEqual(['Node one'])
  })

  it('omits the links of an archive whose targets it does not read', async () => {
    const links = { 'same.json': 'a.json', python: '/usr/bin/python3', 'outside.yaml': '../b.yaml', 'blob.yaml': 'blob', prod: '../prod' }
    const { omitted } = await read(fileWith(await tarOf({ 'a.json': node, blob: deployment(1) }, links)))
    expect(omitted).toEqual(['outside.yaml', 'blob.yaml', 'prod'])
  })

  it.skipIf(process.platform === 'win32')('omits a broken link to a directory', async () => {
    const directory = directoryWith({ 'a.json': node })
    symlinkSync('../missing', join(directory, 'prod'))
    expect((await read(directory)).omitted).toEqual(['prod'])
  })

  const declaring = (bytes) =>
    zipOf({ 'a.bin': 'a' }, (header) => {
      header.writeUInt16LE(8, 10)
      header.writeUInt32LE(bytes, 24)
    })
  const nested = (levels) => (levels === 0 ? zipOf({ 'a.json': node }) : zipOf({ 'a.zip': nested(levels - 1) }))
  it('rejects a bomb before it parses any file', async () => {
    const ledger = new Ledger()
    const bomb = fileWith(zipOf({ 'a.json': node, 'b.zip': declaring(2 ** 30) }))
    await expect(readSavedFiles([bomb], ledger)).rejects.toThrow('expands to more')
    expect(ledger.account().used).toBe(0)
  })

  it.each([
    ['expands to more than 256 MiB', zipOf({ 'a.zip': declaring(200 * 2 ** 20), 'b.zip': declaring(200 * 2 ** 20) })],
    ['more than 4 levels', nested(4)],
    ['is a kustomization', zipOf({ 'a.json': node, 'kustomization.yaml': '' })],
  ])('rejects an archive: %s', async (message, bytes) => {
    await expect(read(fileWith(bytes))).rejects.toThrow(message)
  })
})

describe('incomplete exports', () => {
  const all = list(node, pod('b'), pod('cut'))
  const until = (text) => text.slice(0, text.indexOf('uid-cut'))
  it.each([
    ['a JSON list', until(JSON.stringify(all, null, 4))],
    ['a compact JSON list', until(JSON.stringify(list(node)) + JSON.stringify(list(pod('b'), pod('cut'))))],
    ['a JSON array', until(JSON.stringify(all.items))],
    ['a YAML list', until(stringify(all, { indentSeq: false }))],
    ['a log', `${JSON.stringify(list(node, pod('b')))}\n${dumpedLog('shop/b', 'line\n').slice(0, 58)}`],
    ['the line before a log', `${JSON.stringify(list(node, pod('b')))}\n==== STA`],
  ])('reads the whole objects of one that ends in %s, and omits the rest', async (_, text) => {
    expect(await read(fileWith(text))).toMatchObject({ names: ['Node one', 'Pod b'], omitted: ['export'] })
  })

  it('finds the kinds of lists and objects from their fields or paths', async () => {
    const files = {
      b: { metadata: {}, items: [untyped(pod('b'))] },
      'c/services.json': { items: [untyped(exported('v1', 'Service', 'c', {}, { namespace: 'shop' }))] },
      'config/ingress.json': untyped(exported('config.example.com/v1', 'Ingress', 'cluster')),
      'config/node/two.json': untyped(exported('v1', 'Node', 'two')),
    }
    expect((await beside(files)).names).toEqual(['Node one', 'Pod b', 'Service c', 'Node two'])
  })

  const volume = exported('v1', 'PersistentVolume', 'disk', { spec: { claimRef: { namespace: 'books' } }, status: { phase: 'Bound' } })
  const others = { 'volumes.json': [volume, exported('v1', 'Namespace', 'idle')] }
  it.each([
    ['were not collected', { 'shop/pods.json': list(pod('a')) }, ['Pod objects in books'], 2],
    ['are absent', { 'shop/pods.json': list(pod('a')), 'books/pods.json': { apiVersion: 'v1', kind: 'PodList', items: [] } }, [], 1],
    ['are absent from a list of all namespaces', { 'pods.json': list(pod('a')) }, [], 0],
  ])('accounts for a namespace with a volume whose pods %s', async (_, files, omitted, unread) => {
    expect(await beside({ ...others, ...files })).toMatchObject({ omitted, input: { unread } })
  })
})
