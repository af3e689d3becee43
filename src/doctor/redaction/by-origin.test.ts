/** Follows a password of ordinary words from its origin to the report and the bundle. */
import { describe, expect, test } from 'vitest'
import { diagnoseBundle } from '../bundle/replay.js'
import { collectScene, copiesIn, crashingPod, named, nowMs, targetOf } from '../bundle/testdata/planted.js'
import type { ClusterView } from '../reads/cluster-view.js'
import { examineCluster } from '../run/doctor.js'
import { diagnose } from '../verdict/diagnose.js'
import { redactedReport } from './report.js'

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration'
const fromSecret = { env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'db', key: 'a' } } }] }

describe.each(['admin', 'root', 'master', 'open gate'])('the password %j', (password) => {
  const forms = [password, btoa(password), btoa(`app:${password}`), encodeURIComponent(password)]
  const log = `error: the server rejected ${forms.join(', ')}`
  const applied = { annotations: { [lastApplied]: JSON.stringify({ stringData: { a: password } }) } }

  test.each([
    ['a variable', { env: [{ name: 'DB_PASSWORD', value: password }] }, []],
    ['a flag', { args: ['--db-password', password] }, []],
    ['a script', { command: ['sh', '-c', `PGPASSWORD='${password}' psql`] }, []],
    ['the metadata of a Secret', fromSecret, [named('db', {}, applied)]],
  ])('from %s is in neither the report nor the bundle', async (_, container, secrets) => {
    const { diagnosis, bundle } = await collectScene({ objects: { pods: [crashingPod('web', container)], secrets }, log })
    const report = JSON.stringify(diagnosis.causes)
    expect(report).toContain('the server rejected')
    expect(forms.filter((form) => report.includes(form))).toEqual([])
    expect(copiesIn(bundle, password)).toEqual([])
  })
})

test.each(['admin', 'root', 'postgres', 'password'])(
  'a bundle hides %s as a value although it has not read the Secret',
  async (password) => {
    const services = [named('postgres', { spec: { clusterIP: '10.96.0.9', ports: [{ port: 5432 }] } })]
    const log = `error: parsing "${password}": invalid syntax\nerror: login failed with ${password}`
    const { bundle } = await collectScene({ objects: { pods: [crashingPod('web', fromSecret)], services }, log })
    expect([...copiesIn(bundle, `parsing "${password}`), ...copiesIn(bundle, `with ${password}`)]).toEqual([])
  },
)

test('a flag or a label that names a credential keeps no word that other commands and labels keep', async () => {
  const container = { args: ['--token', 'python', '--pin=python', '--token', '--verbose'] }
  const { bundle } = await collectScene({ objects: { pods: [crashingPod('web', container, { metadata: { labels: { pin: 'shop' } } })] } })
  expect([...copiesIn(bundle, 'python'), ...copiesIn(bundle, '"pin":"shop"')]).toEqual([])
  expect(copiesIn(bundle, '--verbose')).not.toEqual([])
})

describe.each(['postgres', 'password'])('the password %s, which names and messages also have,', (password) => {
  function collect(value: string) {
    const env = [
      { name: 'POSTGRES_USER', value: 'postgres' },
      { name: 'POSTGRES_PASSWORD', value },
      { name: 'DB_HOST', value: 'postgres' },
    ]
    const pods = [crashingPod('postgres', { name: 'main', image: 'postgres:17', env })]
    const services = [named('postgres', { spec: { clusterIP: '10.96.0.9', selector: { app: 'postgres' }, ports: [{ port: 5432 }] } })]
    const log = 'error: dial tcp postgres:5432: connection refused\nFATAL: password authentication failed for user "postgres"'
    return collectScene({ objects: { pods, services }, log })
  }

  test('leaves the report and the bundle as any other password does', async () => {
    const [common, random] = [await collect(password), await collect('x9Kq2mZ7')]
    expect(common.diagnosis).toEqual(random.diagnosis)
    expect(common.bundle).toEqual(random.bundle)
  })

  test('replays to the same causes', async () => {
    const { diagnosis, bundle } = await collect(password)
    expect(bundle.gaps).toEqual([])
    expect((await diagnoseBundle(bundle, 'bundle.json')).causes.map(({ cause }) => cause)).toEqual(
      diagnosis.causes.map(({ cause }) => cause),
    )
  })
})

describe.each([false, true])('the value of a Secret that was read, with --show-values %s,', (showsValues) => {
  function reported(value: string, text: string, commands: string[] = []) {
    const found = [{ check: 'a', area: 'application' as const, cause: text, about: [], evidence: [text], remedy: text, commands }]
    const items = [crashingPod('postgres', {})]
    const secrets = [named('db', { data: { a: Buffer.from(value).toString('base64') } })]
    const view: Partial<ClusterView> = { showsValues, objectsRead: () => [{ group: '', items }], secretsRead: () => secrets }
    return redactedReport(diagnose([{ found, notChecked: [], checked: 1, isIncomplete: false }]), view as ClusterView).causes[0]
  }

  test.each([
    ['Plum#Tart55', 'parsing "Plum#Tart55"', 'parsing "(hidden)"'],
    ['Plum#Tart55', 'got Plum#Ta ... failed', 'got (hidden) ... failed'],
    ['a&b<c', 'got "a\\u0026b\\u003cc"', 'got "(hidden)"'],
    ['grün', 'got "gr\\u00fcn"', 'got "(hidden)"'],
    ['a/b/c', 'got "a\\/b\\/c"', 'got "(hidden)"'],
    ['a"b"c', 'got a\\\\\\"b\\\\\\"c', 'got (hidden)'],
    ['root', 'it failed: root was rejected', 'it failed: (hidden) was rejected'],
    ['root', 'it runs as root', 'it runs as root'],
  ])('%s makes the cause %j read %j', (value, text, expected) => expect(reported(value, text)?.cause).toBe(expected))

  test('withholds a command that has it, unless it is a name', () => {
    expect(reported('Plum#Tart55', 'a', ['run Plum#Tart55'])?.commands).toEqual([])
    expect(reported('postgres', 'a', ['patch {"value":"postgres"}'])?.commands).toHaveLength(1)
  })
})

test.each([
  [fromSecret, 'strconv.Atoi: parsing "open-gate": invalid syntax', false],
  [{}, 'strconv.Atoi: parsing "open-gate": invalid syntax', true],
  [fromSecret, 'the queue "open-gate" is full', true],
  [{ env: [...fromSecret.env, { name: 'MODE', value: 'open-gate' }] }, 'invalid mode "open-gate"', true],
])('a pod with %j that logs %j shows the quoted value: %s', async (container, error, isShown) => {
  const { diagnosis } = await collectScene({ objects: { pods: [crashingPod('web', container)] }, log: `FATAL ${error}` })
  expect(JSON.stringify(diagnosis)).toContain(error.slice(0, 10))
  expect(JSON.stringify(diagnosis).includes('open-gate')).toBe(isShown)
})

const mounted = { volumes: [{ name: 'env', secret: { secretName: 'db' } }] }
const pulling = { imagePullSecrets: [{ name: 'db' }] }

test.each([
  [mounted, 'invalid value "open-gate"', 'open-gate', false],
  [pulling, 'invalid value "open-gate"', 'open-gate', true],
  [mounted, 'invalid file "/etc/app/open-gate"', 'open-gate', true],
  [mounted, 'invalid variable "OPEN_GATE"', 'OPEN_GATE', true],
  [{}, 'cannot run ["ipmitool", "-P", "ab\\"walrus"]', 'ab\\"walrus', false],
  [mounted, 'got plum-walrus-tundra', 'plum-walrus-tundra', false],
  [{}, 'got plum-walrus-tundra', 'plum-walrus-tundra', true],
  [{}, 'Plumtart24: command not found', 'Plumtart24', false],
  [{}, 'cannot reach Walrus24db', 'Walrus24db', true],
  [{ hostname: 'Plumtart24' }, 'Plumtart24: command not found', 'Plumtart24', true],
  [mounted, 'invalid queue "tundra-west"', 'tundra-west', true],
  [mounted, 'invalid queue "tundra-east"', 'tundra-east', false],
])('a pod with %j that logs %j shows %s: %s', async (spec, error, value, isShown) => {
  const objects = {
    pods: [crashingPod('web-7d9f8b6c5-x2x9z', { envFrom: [{ configMapRef: { name: 'app' } }] }, { spec })],
    services: [named('walrus24db', { spec: {} })],
    configmaps: [named('app', { data: { QUEUE: 'tundra-west' } }), named('app', { data: { QUEUE: 'tundra-east' } }, { namespace: 'bank' })],
    secrets: [named('db', {})],
  }
  const { evidence, causes } = (await collectScene({ objects, log: `FATAL ${error}` })).diagnosis
  expect(JSON.stringify(causes).includes(value)).toBe(isShown)
  expect(evidence.entries.find(({ source }) => source === 'log').text).toBe(`FATAL ${isShown ? error : error.replace(value, '(hidden)')}`)
})

test.each([
  [true, ['/secrets/other']],
  [false, ['/secrets/db', '/secrets/other']],
])('with --read-secrets %s, the doctor hides the Secrets of a pod that it quotes, and leaves %j unread', async (readsSecrets, paths) => {
  const idle = {
    ...crashingPod('idle', {}, { spec: { volumes: [{ name: 'env', secret: { secretName: 'other' } }] } }),
    status: { phase: 'Succeeded' },
  }
  const names = ['db', 'other']
  const objects = { pods: [crashingPod('web', {}, { spec: mounted }), idle], secrets: names.map((name) => named(name, {})) }
  const replies = Object.fromEntries(
    names.map((name) => [`/secrets/${name}`, { status: 200, json: named(name, { data: { a: btoa('walrus') } }) }]),
  )
  const { target, unread } = targetOf({ objects, replies, log: 'FATAL line 3: walrus: command not found' })
  const report = JSON.stringify(await examineCluster(target, { nowMs, readsSecrets }))
  expect([report.includes('walrus'), [...unread]]).toEqual([!readsSecrets, paths])
})
