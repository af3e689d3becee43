import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { collectScene, copiesIn, crashingPod, created, named, type Scene } from '../bundle/testdata/planted.js'
import type { ClusterView } from '../reads/cluster-view.js'
import { type Cause, diagnose } from '../verdict/diagnose.js'
import { clipped } from '../objects/text.js'
import { redactedReport } from './report.js'
import { random } from './testdata/made-up.js'

const pod = (container: object): object => crashingPod('web', container)
const variable = (value: string): object => pod({ env: [{ name: 'A', value }] })
const digest = `sha256:${'0a'.repeat(32)}`
const pinned = (value: string): object => pod({ image: `example.com/zebra@${digest}`, env: [{ name: 'A', value }] })
const request = (httpGet: object): object => pod({ livenessProbe: { httpGet } })

/** Returns the cause of a finding with this text, in a cluster that has one object. */
function reported(object: object, text: string, { group = '', commands = [] as string[], message = '' } = {}): Cause | undefined {
  const found = [{ check: 'a', area: 'application' as const, cause: text, message, about: [], evidence: [text], remedy: text, commands }]
  const view: Partial<ClusterView> = { secretsRead: () => [], objectsRead: () => [{ group, items: [object] }] }
  return redactedReport(diagnose([{ found, notChecked: [], checked: 1, isIncomplete: false }]), view as ClusterView).causes[0]
}

function unready(readinessProbe: object, message = ''): Scene {
  const { status, ...web } = crashingPod('web', { readinessProbe })
  const containerStatuses = [{ name: 'main', ready: false, started: true, restartCount: 0, state: { running: { startedAt: created } } }]
  const involvedObject = { kind: 'Pod', namespace: 'shop', name: 'web', fieldPath: 'spec.containers{main}' }
  const events = [named('a', { involvedObject, reason: 'Unhealthy', message: `Readiness probe failed: ${message}` })]
  const pods = [{ ...web, status: { ...status, containerStatuses } }]
  return { objects: { pods, events } }
}

describe('a message that repeats a password', () => {
  const passwords = ['hunter2', 'swordfish', 'blue-falcon', 'Tr0ub4dor&3', 'p@ss:w0rd!', '99887766', 'aB3/dE6+gH9==', 'пароль123']
  const inUrl = encodeURIComponent

  test.each<[place: string, objectWith: (password: string) => object, group?: string]>([
    ['a variable', variable],
    ['a URL in a variable', (it) => variable(`postgres://bob:${inUrl(it)}@db/shop`)],
    ['a connection string', (it) => variable(`Server=db;Pwd=${it};Uid=sa`)],
    ['an argument', (it) => pod({ args: ['--login', it] })],
    ['a long flag', (it) => pod({ args: [`--login=${it}`] })],
    ['a short flag', (it) => pod({ command: ['mysql', `-p${it}`] })],
    ['a hook', (it) => pod({ lifecycle: { preStop: { exec: { command: ['sh', '-c', `redis-cli -a '${it}' save`] } } } })],
    ['a login in a script', (it) => pod({ command: ['sh', '-c', `curl -u bob:${it} db`] })],
    ['a query', (it) => request({ path: `/ready?a=1&k=${inUrl(it)}` })],
    ['a header', (it) => request({ httpHeaders: [{ name: 'X-Check', value: it }] })],
    ['an annotation', (it) => named('a', {}, { annotations: { note: it } })],
    ['a file', (it) => named('a', { data: { 'app.yaml': `user: bob\npassword: ${it}\n` } })],
    ["a component's flag", (it) => pod({ name: 'etcd', args: [`--password=${it}`] })],
    ['a webhook', (it) => named('a', { webhooks: [{ clientConfig: { url: `https://hooks.example.com/?k=${inUrl(it)}` } }] })],
    ['a custom resource', (it) => named('a', { spec: { auth: { key: it } } }), 'example.com'],
  ])('from %s is shown without it', (_, objectWith, group) => {
    const shown = passwords.map((password) => reported(objectWith(password), `login with ${password} failed`, { group }))

    expect(shown.map((cause) => cause?.cause)).toEqual(passwords.map(() => 'login with (hidden) failed'))
    expect(passwords.filter((password) => JSON.stringify(shown).includes(password))).toEqual([])
  })

  test('is shown without it, wherever the doctor shortens the message', () => {
    const password = 'Z9'.repeat(20)

    for (let at = 0; at < 200; at++) {
      const text = clipped(`${'a '.repeat(at)}${password}${' a'.repeat(200 - at)}`)
      expect(reported(variable(password), text)?.cause).not.toMatch(/Z9Z9/)
    }
  })

  test("is shown without it, wherever the headline shortens a finding's message", () => {
    const password = 'Z9'.repeat(10)

    for (let at = 0; at < 100; at += 2) {
      const message = `${'a '.repeat(at)}${password} https://bob:Y8Y8Y8Y8Y8@db${' a'.repeat(100 - at)}`
      expect(JSON.stringify(reported(variable(password), 'it fails', { message }))).not.toMatch(/Z9Z9|Y8Y8/)
    }
  })
})

test.each([
  ['a URL from a Secret', pod({}), 'Get "https://bob:admin@db/a?k=admin": EOF', 'Get "https://(hidden)@db/a?(hidden)": EOF'],
  ['a query with a final quote', pod({}), "GET 'http://db/a?k=admin'.", "GET 'http://db/a?(hidden)'."],
  ['a query after a longer path', pod({}), 'GET http://db/login?k=admin', 'GET http://db/login?(hidden)'],
  ['a query that follows a timeout', pod({}), 'Post "https://db/a?timeout=10s&k=x"', 'Post "https://db/a?timeout=10s&(hidden)"'],
  ['a token in a path', request({ path: '/hook/swordfish' }), 'GET /hook/swordfish', 'GET /hook/(hidden)'],
  ['a fragment of a password', variable('redis://:Vk3plum#Otter7@cache:6379'), 'no port Vk3plum, Otter7', 'no port (hidden), (hidden)'],
  ['a DSN that no check has cleaned', pod({}), 'cannot open bob:Vk3plum@tcp(db:3306)/a', 'cannot open bob:(hidden)@tcp(db:3306)/a'],
  ['a word from the same namespace', variable('swordfish'), 'shop/api got swordfish', 'shop/api got (hidden)'],
  ['a value taken for a command', pod({ args: ['--login', 'zebra'] }), 'unknown command "zebra"', 'unknown command "(hidden)"'],
  ['a first argument in another role', pod({ args: ['zebra'] }), 'bad login "zebra"', 'bad login "(hidden)"'],
  ['a random value under a harmless name', pod({ args: ['--mode=x9Kq2mZ'] }), 'bad mode x9Kq2mZ', 'bad mode (hidden)'],
  ['a word under the name of a credential', pod({ args: ['--token-type=zebra'] }), 'bad type zebra', 'bad type (hidden)'],
  ["a password in the place of an image's name", pinned('swordfish'), `pull swordfish@${digest}`, `pull (hidden)@${digest}`],
  ["a password that is also an image's name", pinned('zebra'), `bad login zebra, zebra@${digest}`, `bad login (hidden), zebra@${digest}`],
  ['a value that starts like an image', pinned(`zebra@${digest}x9`), `bad login zebra@${digest}x9`, 'bad login (hidden)'],
  ['a secret hash', variable(digest), `got ${digest}`, 'got (hidden)'],
  ['a word in a Secret', named('db', { type: 'Opaque', data: { tenant: 'emVicmEx' } }), 'got emVicmEx', 'got (hidden)'],
  ['a word in a ConfigMap of credentials', named('db-secrets', { data: { tenant: 'zebra' } }), 'got zebra', 'got (hidden)'],
  [
    'a setting after the flag of a credential',
    pod({ command: ['app', '--login', 'mode=zebra'] }),
    'app --login mode=zebra',
    'app --login (hidden)=(hidden)',
  ],
  ['a password from a Secret in a command line', pod({}), 'mysql -pswordfish failed', 'mysql -p(hidden) failed'],
  ['a passphrase', variable('purple monkey dishwasher'), 'bad: purple monkey dishwasher', 'bad: (hidden)'],
  ['a quoted script', pod({ command: ['sh', '-c', 'cat "admin"\ntrue'] }), 'sh -c cat \\"admin\\"\\ntrue', 'sh -c cat "(hidden)" true'],
])('%s is hidden', (_, object, text, expected) => {
  expect(reported(object, text)?.cause).toBe(expected)
})

test.each([
  ['a host', variable('https://pay.zebra.example/'), 'lookup pay.zebra.example: no such host'],
  ['a port', variable('18081'), 'it listens on 18081'],
  ['an IPv6 address', variable('fd00:10::5'), 'no route to fd00:10::5'],
  ['a file', pod({ args: ['--config=/etc/zebra/app.yaml'] }), 'open /etc/zebra/app.yaml: no such file'],
  ['a program', pod({ command: ['zebra'] }), 'exec: "zebra": not found'],
  ['a flag', pod({ args: ['--zebra=1'] }), 'unknown flag --zebra'],
  ['a misspelled probe', request({ path: '/helthz' }), 'GET /helthz fails'],
  ['the output of a script', pod({ command: ['sh', '-c', 'echo "the zebra escaped"; exit 1'] }), 'log: the zebra escaped'],
  ["a webhook's timeout", pod({}), 'Post "https://db/validate?timeout=10s": EOF'],
  ['a question', pod({}), 'is shop/web ready?yes'],
  ['an unknown command', pod({ args: ['serve-zebra', '--v=2'] }), 'unknown command "serve-zebra" for "app"'],
  ['an interface', variable('enp0s31f6'), 'no address on enp0s31f6'],
  ['an interface in a method', pod({ env: [{ name: 'DETECT', value: 'interface=uplink7' }] }), 'no address on uplink7'],
  ['the value of a flag', pod({ args: ['--iface', 'uplink7', '--log-format=zebra'] }), 'uplink7 cannot use zebra'],
  ['the value of a flag in a script', pod({ command: ['sh', '-c', 'app --iface uplink7'] }), 'no address on uplink7'],
  ['the name of an object', pod({ args: ['--extra-configmap=$(NAMESPACE)/zebra-rules'] }), 'no key "shop/zebra-rules"'],
  ['a column of a CRD', named('a', { spec: { versions: [{ columns: [{ jsonPath: '.status.zebra' }] }] } }), '.status.zebra is missing'],
  ['a known word after a cut', variable('zebra-worker'), 'there are no ... worker nodes'],
  ['the start of a word after a cut', variable('x9Kq-zebra'), 'there are no ... zebrafish'],
  ['an image with a digest', pinned('zebra'), `cannot pull example.com/zebra@${digest}`],
  ['the algorithm of a digest', variable(`other@sha256:${'1b'.repeat(32)}`), `cannot pull web@${digest}: no layer ${digest}`],
  ['a misspelled mode', pod({ env: [{ name: 'PG_SSLMODE', value: 'requierd' }] }), 'invalid value: requierd'],
  ['a database', pod({ args: ['-d', 'zebra_prod'] }), 'database "zebra_prod" does not exist'],
  ['a path with capitals', variable('/opt/Zebra/App.json'), 'cannot open /opt/Zebra/App.json'],
  ['the settings in a URL', variable('postgres://db/zebra?sslmode=disabel'), 'cannot open postgres://db/zebra?sslmode=disabel'],
  ['an entry of a ConfigMap', named('settings', { data: { region: 'zebra' } }), 'no region zebra'],
  ['the settings of a command line', pod({ command: ['app', '--user', 'zebra', 'mode=okapi'] }), 'app --user zebra mode=okapi failed'],
  ['a longer name', variable('zebra'), 'Service shop/zebra-db does not exist'],
])('%s stays in the report', (_, object, text) => {
  expect(reported(object, text)?.cause).toBe(text)
})

test.each([
  ['swordfish', 'mail/relay got swordfish'],
  ['Vk3plum', 'mail/relay got (hidden)'],
])('the value %s in another namespace gives %j', (value, expected) => {
  const items = [variable(value), { metadata: { name: 'relay', namespace: 'mail' } }]
  const diagnosis = { ...blank, causes: [{ ...blankCause, cause: `mail/relay got ${value}` }] }

  expect(redactedReport(diagnosis, { secretsRead: () => [], objectsRead: () => [{ group: '', items }] }).causes[0]?.cause).toBe(expected)
})

test('a word from an object without a namespace is hidden in every namespace', () => {
  const items = [{ metadata: { name: 'fast' }, parameters: { key: 'swordfish' } }, { metadata: { name: 'relay', namespace: 'mail' } }]
  const diagnosis = { ...blank, causes: [{ ...blankCause, cause: 'mail/relay got swordfish' }] }

  expect(redactedReport(diagnosis, { secretsRead: () => [], objectsRead: () => [{ group: '', items }] }).causes[0]?.cause).toBe(
    'mail/relay got (hidden)',
  )
})

test('generated names of interfaces, regions and modes stay, but not under the name of a password', () => {
  const names = fc.constantFrom('IFACE', 'AWS_REGION', 'storageClassName', 'run.mode')
  const values = fc.stringMatching(/^zq[a-z]{3,8}(-[a-z]{2,5})?(-?[0-9])?$/)
  const property = fc.property(names, values, (name, value) => {
    const shown = (field: string) => reported(named('a', { spec: { [field]: value } }), `no ${value}`, { group: 'example.com' })?.cause
    expect([shown(name), shown('login'), shown(`PASSWORD_${name}`)]).toEqual([`no ${value}`, 'no (hidden)', 'no (hidden)'])
  })
  fc.assert(property, { seed: 1, numRuns: 50 })
})

test.each([
  [{ connection: { channel: 'zebra' } }, 'got zebra'],
  [{ credentials: [{ shop: { channel: 'zebra' } }] }, 'got (hidden)'],
])('the custom resource %j gives %j', (spec, expected) => {
  expect(reported(named('a', { spec }), 'got zebra', { group: 'example.com' })?.cause).toBe(expected)
})

test.each([
  ['QUEUE', 'got zebra'],
  ['DB_PASSWORD', 'got (hidden)'],
])('an entry of a ConfigMap that fills %s gives %j', (name, expected) => {
  const env = [{ name, valueFrom: { configMapKeyRef: { name: 'settings', key: 'queue' } } }]
  const items = [pod({ env }), named('settings', { data: { queue: 'zebra' } })]
  const diagnosis = { ...blank, causes: [{ ...blankCause, cause: 'got zebra' }] }

  expect(redactedReport(diagnosis, { secretsRead: () => [], objectsRead: () => [{ group: '', items }] }).causes[0]?.cause).toBe(expected)
})

test('a harmless value is hidden if it is also a password', () => {
  const web = pod({ command: ['app', '--user', 'zebra'], env: [{ name: 'DB_PASSWORD', value: 'zebra' }] })

  expect(reported(web, 'zebra cannot run app --user zebra')?.cause).toBe('(hidden) cannot run app --user (hidden)')
})

const blankCause = { cause: '', about: [], evidence: [], leadsTo: [], advice: '', remedy: '', commands: [] }
const cut = { count: 0, objects: [] }
const blank = { causes: [], observations: [], evidence: { entries: [], cut }, notChecked: [], tooYoung: [] }
const withPassword = { secretsRead: () => [], objectsRead: () => [{ group: '', items: [variable('hunter2')] }] }

test.each([
  ['cause', (text) => ({ causes: [{ ...blankCause, cause: text }] })],
  ['subject', (text) => ({ causes: [{ ...blankCause, about: [{ kind: 'Host', name: text }] }] })],
  ['evidence', (text) => ({ causes: [{ ...blankCause, evidence: [text] }] })],
  ['effects', (text) => ({ causes: [{ ...blankCause, leadsTo: [text] }] })],
  ['advice', (text) => ({ causes: [{ ...blankCause, advice: text, remedy: `${text}: true`, commands: ['true'] }] })],
  ['observations', (text) => ({ observations: [{ ...blankCause, cause: text }] })],
  ['unexplained evidence', (text) => ({ evidence: { entries: [{ object: 'Pod a', text }], cut } })],
  ['unchecked parts', (text) => ({ notChecked: [{ check: 'a', why: text }] })],
  ['young objects', (text) => ({ tooYoung: [{ name: 'a', state: text }] })],
])('a password in the %s is hidden, and nothing else changes', (_, partWith) => {
  expect(redactedReport({ ...blank, ...partWith('hunter2') }, withPassword)).toEqual({
    ...blank,
    ...partWith('(hidden)'),
    hidesValues: true,
  })
  expect(redactedReport({ ...blank, ...partWith('fine') }, withPassword)).toEqual({ ...blank, ...partWith('fine') })
  expect(redactedReport({ ...blank, ...partWith('mysql -phunter2') })).toEqual({ ...blank, ...partWith('mysql -p(hidden)') })
})

test('an empty report reads no objects', () => {
  expect(redactedReport(blank, {})).toBe(blank)
})

test('a command with a password is left out', () => {
  const cause = reported(variable('hunter2'), 'Fix it.', { commands: ['kubectl get pods', 'kubectl set env pod/web B=hunter2'] })

  expect(cause).toMatchObject({ commands: [], advice: expect.stringContaining('--show-values') })
  expect(JSON.stringify(cause)).not.toContain('hunter2')
})

test.each([
  ['a cluster', withPassword],
  ['logs', undefined],
])('in a report on %s, a command with a token is left out, and one with a certificate stays', (_, cluster) => {
  const commandsOf = (value: string) => {
    const causes = [{ ...blankCause, commands: [`kubectl create secret generic a --from-literal=token=${value}`] }]
    return redactedReport({ ...blank, causes }, cluster).causes[0]?.commands
  }

  expect(commandsOf(`ghp_${random(36)}`)).toEqual([])
  expect(commandsOf(btoa(`-----BEGIN CERTIFICATE-----\n${random(64)}`))).toHaveLength(1)
})

test('a command stays if a script in the cluster has the same words', () => {
  const command = 'kubectl patch ingress.networking.k8s.io web --type=merge -o jsonpath={.spec} | base64 -d'

  expect(reported(pod({ command: ['sh', '-c', command] }), 'Fix it.', { commands: [command] })?.commands).toEqual([command])
})

test.each(['Vk3plumOtter', 'admin', '123'])('the password %s of a probe is shown only on request', async (password) => {
  const command = ['redis-cli', '-a', password, 'ping']
  const scene = unready({ exec: { command } }, `command "${command.join(' ')}" timed out`)

  const { diagnosis } = await collectScene(scene)
  const shown = await collectScene(scene, { showsValues: true })

  expect(JSON.stringify(diagnosis)).toContain('redis-cli -a (hidden) ping')
  expect(JSON.stringify(diagnosis)).not.toContain(password)
  expect(diagnosis.hidesValues).toBe(true)
  expect(JSON.stringify(shown.diagnosis)).toContain(command.join(' '))
  expect(copiesIn(shown.bundle, `-a ${password}`)).toEqual([])
})
