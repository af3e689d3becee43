import { expect, test } from 'vitest'
import { valuesOfSecrets, valuesOfSettings } from './credential-values.js'

const applied = (object: object) => ({ annotations: { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(object) } })

test.each([
  [{ data: { a: btoa('root'), b: btoa('test') } }, ['root', 'test']],
  [{ stringData: { a: 'root' } }, ['root']],
  [{ metadata: applied({ data: { a: btoa('root') }, stringData: { b: 'test' } }) }, ['root', 'test']],
  [{ stringData: { url: 'amqp://app:root@queue:5672' } }, ['amqp://app:root@queue:5672', 'root']],
  [{ metadata: { name: 'db' } }, []],
])('the Secret %j has the values %j', (secret, expected) => expect([...new Set(valuesOfSecrets([secret]))]).toEqual(expected))

test.each([
  [65_536, true],
  [65_537, false],
])('a file of %i characters is searched: %s', (length, isSearched) => {
  expect(valuesOfSecrets([{ stringData: { file: 'PIN=root\n'.padEnd(length, '\n') } }]).includes('root')).toBe(isSearched)
})

const aliases = new Map([
  ['main', new Set(['DB_USER', 'DB_PASSWORD'])],
  ['other', new Set(['DB_USER'])],
])
const valuesOf = (object: object): string[] => [...new Set(valuesOfSettings([{ group: '', items: [object] }], aliases))]

test.each([
  { env: [{ name: 'DB_PASSWORD', value: 'root' }] },
  { env: [{ name: 'OPTIONS', value: '-Ddb.pin=root' }] },
  { args: ['--password', 'root'] },
  { command: ['redis-cli', '-a', 'root'] },
  { data: { main: 'root' } },
  { spec: { replicas: 1, none: null, auth: { tokens: {}, adminPassword: ['root'] } } },
  { parameters: { password: 'root' } },
])('%j names a credential', (object) => expect(valuesOf(object)).toEqual(['root']))

test.each([
  { env: [{ name: 'DB_USER', value: 'root' }] },
  { env: [{ name: 'DB_PASSWORD', value: '$(OTHER)' }] },
  { env: [{ name: 'DB_PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } }] },
  { data: { other: 'root' } },
  { verbs: ['--password', 'root'] },
  { status: { password: 'root' } },
  { metadata: { managedFields: [{ password: 'root' }] } },
  { message: 'PIN=root', note: 'PIN=root' },
  { openAPIV3Schema: { default: { password: 'root' } } },
  { metadata: applied({ password: 'root' }) },
])('%j names none', (object) => expect(valuesOf(object)).toEqual([]))
