import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { dayMs } from '../../base/duration.js'
import { writeFileAtomically } from '../../base/node/files.js'
import { ConnectionError } from '../../client/client.js'
import type { Diagnosis } from '../verdict/diagnose.js'
import { examineCluster } from '../run/doctor.js'
import { directoryView } from '../host/directory-view.js'
import { controlPlane, nowMs } from '../host/pki/testdata/kubeadm-cluster.js'
import { deploymentOf, resources, startPatient } from '../testdata/patient.js'
import { type Bundle, callKey, readBundle, writeBundle } from './format.js'
import { collectBundle } from './record.js'
import { diagnoseBundle, replayedView } from './replay.js'
import { clientOver } from './replies.js'

const directory = mkdtempSync(join(tmpdir(), 'quorate-bundle-'))
const file = join(directory, 'bundle.json')
const access = { server: 'https://127.0.0.1:1', token: 's3cr3t', insecureSkipVerify: false, headers: {} }
afterAll(() => rmSync(directory, { recursive: true }))

async function collect(patient: Parameters<typeof collectBundle>[1], atMs: number): Promise<Diagnosis> {
  const { diagnosis, bundle } = await collectBundle('prod', patient, { nowMs: atMs, target: { context: 'prod' } })
  writeBundle(file, bundle)
  return diagnosis
}

const replay = (change: Partial<Bundle> = {}) => diagnoseBundle({ ...readBundle(file), ...change }, file)

describe('the bundle of a broken cluster', () => {
  let plain: Diagnosis
  let collected: Diagnosis

  beforeAll(async () => {
    const { client, clock, stop } = await startPatient({ nodes: 1 })
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': '{"data":{"a":"s3cr3t"}}' }
    const metadata = { namespace: 'default', name: 'bootstrap-token-s3cr3t', annotations: { ...annotations, copy: 's3cr3t' } }
    await client.resource(resources.secrets).create({ metadata, stringData: { a: 's3cr3t' } })
    const data = { DB_PASSWORD: 's3cr3t', kubeconfig: 'users:\n- user:\n    token: s3cr3t\n' }
    await client.resource(resources.configMaps).create({ metadata: { namespace: 'default', name: 'web', annotations }, data })
    const env = [
      { name: 'API_KEY', value: 's3cr3t' },
      { name: 'MODE', valueFrom: { configMapKeyRef: { name: 'web', key: 'mode' } } },
    ]
    const containers = [{ name: 'main', image: 'app:1', env, args: ['--password', 's3cr3t'] }]
    await client.resource(resources.deployments).create(deploymentOf('web', 1, { spec: { containers } }))
    await clock.advance(40_000)
    const hosts = [
      { node: 'cp-1', isOn: true, components: [], view: directoryView(directory) },
      { node: 'cp-2', isOn: false, components: [], startCommand: 'quorate start cp-2 -c dev' },
    ]
    const patient = { access, client, machines: { hosts, shared: [] } }
    plain = await examineCluster(patient, { nowMs: clock.now(), target: { context: 'prod' } })
    collected = await collect(patient, clock.now())
    await stop()
  })

  test('gives the same diagnosis without the cluster', async () => {
    expect(plain.causes.map(({ cause }) => cause)).toContainEqual(expect.stringContaining('ConfigMap default/web has no key mode'))
    expect(collected).toEqual(plain)
    // The old values of a changed object are redacted.
    expect(plain.causes.flatMap(({ changes }) => changes)).toHaveLength(1)
    const withoutChange = (cause) => ({
      ...cause,
      cause: cause.cause.replace(/; this follows a change.*/, ''),
      changes: [],
      rollback: [],
      remedy: cause.remedy.replace(/ Before the failure.*(?= Run:)/, ''),
    })
    // A bundle keeps only the known words of a message.
    const entries = plain.evidence.entries.map((entry) => ({ ...entry, text: expect.stringContaining(entry.text.slice(0, 40)) }))
    const evidence = { ...plain.evidence, entries }
    expect(await replay()).toEqual({ ...plain, hidesValues: undefined, causes: plain.causes.map(withoutChange), evidence })
  })

  test('is private, and has the objects without their secrets', () => {
    const text = readFileSync(file, 'utf8')
    for (const kept of ['DB_PASSWORD', 'API_KEY', '--password']) expect(text).toContain(kept)
    expect(text).not.toMatch(/s3cr3t|czNjcjN0/)
    if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600)
  })

  test('cannot dictate a command', async () => {
    const hosts = [{ node: 'cp-2', isOn: false, components: [], startCommand: 'quorate start cp-2; injected' }]
    expect(JSON.stringify(await replay({ machines: { hosts, shared: [] } }))).not.toContain('injected')
  })

  test('is never healthy if it lacks responses', async () => {
    const calls = Object.fromEntries(Object.entries(readBundle(file).calls).filter(([key]) => !key.includes('/pods')))
    expect((await replay({ calls, machines: { hosts: [], shared: [] } })).verdict).toBe('inconclusive')
  })
})

test('a bundle keeps the reason why the API server was unreachable, but not a foreign command for it', async () => {
  const client = clientOver(() => Promise.reject(new ConnectionError('refused')))
  const collected = await collect({ access: { ...access, cert: 'x', key: 'x' }, client, machines: { hosts: [], shared: [] } }, 0)
  expect(collected.causes).toMatchObject([{ check: 'connection' }])
  expect(await replay()).toEqual({
    ...collected,
    causes: [{ ...collected.causes[0], evidence: [expect.stringContaining('no start line')] }],
  })
  const found = [{ cause: 'down', remedy: 'Fix it.', about: [], evidence: [], commands: ['injected'], retry: ['injected'] }]
  const calls = { ...readBundle(file).calls, [callKey('access')]: { value: { found, notChecked: [], checked: 1 } } }
  expect((await replay({ calls })).causes).toMatchObject([{ remedy: 'Fix it.', commands: [], retry: [] }])
})

test('the stored findings about an unreachable API server lack the credentials in its URL', async () => {
  const client = clientOver(() => Promise.reject(new ConnectionError('no response from s3cr3t')))
  const server = 'https://bob:s3cr3t@127.0.0.1:1/s3cr3t'
  const collected = await collect({ access: { ...access, server }, client, machines: { hosts: [], shared: [] } }, 0)
  expect(readFileSync(file, 'utf8')).not.toContain('s3cr3t')
  expect((await replay()).causes.map(({ cause }) => cause)).toEqual([collected.causes[0]?.cause])
})

test('a bundle cannot choose the program that runs a script on a host', () => {
  const commandFor = (sample: string) =>
    replayedView('$(injected)', { canRun: true, root: '/', sample }, () => Promise.reject()).command('id')
  expect(commandFor("quorate ssh cp-1 -c dev -- 'a script'")).toBe("quorate ssh cp-1 -c dev -- 'id'")
  expect(commandFor("ssh -t admin@cp-1 'sudo a script'")).toBe("ssh -t admin@cp-1 'sudo id'")
  expect(commandFor('sudo a script')).toBe('sudo id')
  for (const sample of ["injected; ssh a 'a script'", "ssh -oProxyCommand=injected a 'a script'", 'injected'])
    expect(commandFor(sample)).toBe("ssh '$(injected)' 'id'")
})

test('a bundle from Windows shows its paths as Windows does', () => {
  const view = replayedView('cp-1', { canRun: false, root: 'C:\\cp-1\\', sample: 'a script' }, () => Promise.reject())
  expect(view.shown('/etc/kubernetes')).toBe('C:\\cp-1\\etc\\kubernetes')
})

test('a bundle of hosts alone replays their files', async () => {
  const root = join(directory, 'host')
  for (const [path, text] of Object.entries(await controlPlane(1))) writeFileAtomically(join(root, path), text ?? '')
  const hosts = [{ node: 'cp-1', root, isOn: true, components: [], view: directoryView(root) }]
  const collected = await collect({ machines: { hosts, shared: [] } }, nowMs + 400 * dayMs)
  rmSync(root, { recursive: true })
  expect(collected.causes.map(({ check }) => check)).toContain('host-certificates')
  expect(readFileSync(file, 'utf8')).not.toContain('PRIVATE KEY')
  expect(await replay()).toEqual(collected)
})

test.each([
  ['version-1.json', ['image nginx:1+2 of Deployment default/web cannot be pulled: the image name is invalid']],
  [
    'version-1-with-host.json',
    ['the kubelet service on cp-1 is masked', 'Pod shop/web cannot reach db:5433 (DB_URL): Service db exposes only port 5432'],
  ],
])('the bundle %s of an earlier release gives the causes that it gave then', async (name, expected) => {
  const path = join(import.meta.dirname, 'testdata', name)
  const { causes } = await diagnoseBundle(readBundle(path), path)
  expect(causes.map(({ cause }) => cause)).toEqual(expected)
})

test.each([
  ['{"kind":"DoctorBundle","ver', /not valid JSON/],
  ['{"kind":"Pod"}', /is not a bundle/],
  ['null', /is not a bundle/],
  ['{"kind":"DoctorBundle","version":2}', /has format version 2/],
  ['{"kind":"DoctorBundle","version":1,"nowMs":"soon"}', /its field "nowMs" is invalid/],
])('rejects the file %s', (text, message) => {
  writeFileSync(file, text)
  expect(() => readBundle(file)).toThrow(expect.objectContaining({ code: 'BundleInvalid', message: expect.stringMatching(message) }))
})
