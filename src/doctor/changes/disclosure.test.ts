import { expect, test } from 'vitest'
import { differenceText, fullDisclosure } from '../findings/difference-text.js'
import { differences } from '../findings/differences.js'
import { safeDisclosures } from './disclosure.js'

const subject = (kind, name = 'web') => ({ kind, namespace: 'shop', name })
const member = (kind, name, isCustom = false) => ({ subject: subject(kind, name), object: { metadata: { name } }, isCustom })
const disclosureOf = safeDisclosures([member('Service', 'db'), member('Secret', 'login'), member('Service', 'web', true)])
const texts = (disclosure, before, after) => differences(before, after).map((each) => differenceText(each, disclosure))

const template = (fields) => ({ spec: { template: fields } })
const container = (fields) => template({ spec: { containers: [{ name: 'main', ...fields }] } })
const variable = (name, value) => container({ env: [{ name, value }] })
const volume = (fields) => template({ spec: { volumes: [{ name: 'data', ...fields }] } })

const passwords = [
  'hunter2',
  'admin',
  'Tr0ub4dor&3',
  'correct horse battery',
  'c2VjcmV0/cGFzcw==',
  '4711',
  90_210_777,
  '10.9.8.7x',
  '512Mi',
  'pässwörd',
  'a:b@c/d',
  'ghp_16C7e42F292c',
]

const places = [
  ['a variable', 'Deployment', (it) => variable('MODE', it)],
  ['the password of a URL', 'Deployment', (it) => variable('DB_URL', `postgres://shop:${it}@db:5432`)],
  ['the user of a URL', 'Deployment', (it) => variable('SENTRY_DSN', `https://${it}@db/1`)],
  ['the path of a URL', 'Deployment', (it) => variable('HOOK_URL', `https://db/services/${it}`)],
  ['a connection string', 'Deployment', (it) => variable('DB', `Server=db;Uid=sa;Pwd=${it}`)],
  ['Java options', 'Deployment', (it) => variable('JAVA_OPTS', `-Xmx1g -Dpin=${it}`)],
  ['an argument', 'Deployment', (it) => container({ args: ['--requirepass', it] })],
  ['a word of a command', 'Deployment', (it) => container({ command: ['redis-cli', '-a', it] })],
  ['a short flag', 'Deployment', (it) => container({ command: ['mysql', `-p${it}`] })],
  ['a container named after a component', 'StatefulSet', (it) => container({ name: 'etcd', args: ['--user', it] })],
  ['a hook', 'DaemonSet', (it) => container({ lifecycle: { preStop: { exec: { command: ['sh', '-c', `curl -u bob:${it} db`] } } } })],
  ['a header', 'Deployment', (it) => container({ livenessProbe: { httpGet: { httpHeaders: [{ name: 'X-Auth', value: it }] } } })],
  ['a query', 'Deployment', (it) => container({ livenessProbe: { httpGet: { path: `/healthz?k=${it}` } } })],
  ['an annotation', 'Deployment', (it) => template({ metadata: { annotations: { name: it } } })],
  ['a label', 'Deployment', (it) => template({ metadata: { labels: { code: it } } })],
  ['a volume attribute', 'Deployment', (it) => volume({ csi: { volumeAttributes: { key: it } } })],
  ['a volume option', 'Deployment', (it) => volume({ flexVolume: { options: { username: it } } })],
  ['an unknown field', 'Deployment', (it) => container({ key: it })],
  ['a CronJob', 'CronJob', (it) => ({ spec: { jobTemplate: variable('PIN', it) } })],
  ['an entry', 'ConfigMap', (it) => ({ data: { key: it } })],
  ['a file', 'ConfigMap', (it) => ({ data: { 'users.xml': `<user>\n<pw>${it}</pw>\n</user>` } })],
  ...['key', 'name', 'username', 'host', 'port', 'image', 'secretName'].map((field) => [
    `the field ${field}`,
    'Database',
    (it) => ({ spec: { auth: { [field]: it } } }),
  ]),
  ['a map named like one of quantities', 'Database', (it) => ({ spec: { default: { pin: it } } })],
  ['the name of an item', 'Database', (it) => ({ spec: { tokens: [{ name: it }] } })],
  ['a custom kind with a built-in name', 'Service', (it) => ({ spec: { externalName: it } })],
]

test.each(places)('a password in %s of a %s is shown only on request', (_, kind, objectWith) => {
  for (const password of passwords) {
    const [object, other] = [objectWith(password), objectWith('other')]
    const pairs = [
      [object, other],
      [other, object],
      [object, {}],
      [{}, object],
    ]
    const described = (disclosure) => pairs.flatMap(([before, after]) => texts(disclosure, before, after)).join('\n')
    expect(described(fullDisclosure)).toContain(String(password))
    expect(described(disclosureOf(subject(kind)))).not.toContain(String(password))
  }
})

test.each([
  ['Deployment', (image) => container({ image }), 'web:1', 'web:2'],
  ['Deployment', (memory) => container({ resources: { limits: { memory } } }), '1Gi', '10Mi'],
  ['Deployment', (path) => container({ livenessProbe: { httpGet: { path } } }), '/healthz', '/ready'],
  ['Deployment', (value) => variable('DB_PORT', value), '5432', '5433'],
  ['Deployment', (value) => variable('API_URL', value), 'http://db:80', 'http://db:81'],
  ['Deployment', (secretName) => volume({ secret: { secretName } }), 'login', 'logn'],
  ['Deployment', (replicas) => ({ spec: { replicas } }), 2, 0],
  ['ResourceQuota', (pods) => ({ spec: { hard: { pods } } }), '10', '1'],
  ['Role', (verb) => ({ rules: [{ verbs: [verb] }] }), 'list', 'get'],
  ['Database', (suspend) => ({ spec: { suspend } }), false, true],
  ['Database', (name) => ({ spec: { secretRef: { name } } }), 'login', 'db'],
])('a harmless value of a %s is shown (%#)', (kind, objectWith, before, after) => {
  expect(texts(disclosureOf(subject(kind)), objectWith(before), objectWith(after))).toEqual([
    expect.stringContaining(`went from ${JSON.stringify(before)} to ${JSON.stringify(after)}`),
  ])
})

test('a removed item keeps its harmless parts', () => {
  expect(texts(disclosureOf(subject('Deployment')), variable('PIN', '1234'), container({ env: [] }))).toEqual([
    'spec.template.spec.containers[main].env[PIN] was removed (it was {"name":"PIN","value":(hidden)})',
  ])
})
