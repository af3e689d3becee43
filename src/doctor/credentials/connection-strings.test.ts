import fc from 'fast-check'
import { expect, test } from 'vitest'
import { collectScene, copiesIn, crashingPod } from '../bundle/testdata/planted.js'
import { withoutCredentials } from '../objects/text.js'

/** Joins random words with the symbols. No message has "zq", so any part of a password can be recognized. */
const passwordsWith = (symbols: string) =>
  fc
    .array(fc.tuple(fc.stringMatching(/^[A-Z0-9]{0,3}zq[a-zA-Z0-9]{2,6}$/), fc.constantFrom(...symbols.split(''))), {
      minLength: 1,
      maxLength: 4,
    })
    .map((parts) => parts.flat().slice(0, -1).join(''))

const symbols = '#/@:?%!*+-_.,~$^()'
const hosts = fc.stringMatching(/^db[a-y]{1,6}(\.shop\.svc)?$/)
const ports = fc.integer({ min: 1024, max: 65_535 })
const inJson = (text: string): string => JSON.stringify(text).slice(1, -1)
const json = (password: string, host: string, port: number): string => JSON.stringify({ host, pwd: password, port })

test.each<[form: string, symbols: string, write: (password: string, host: string, port: number) => string]>([
  ['a URL', `${symbols} &;=`, (it, host, port) => `postgres://app:${it}@${host}:${port}/orders`],
  ['a URL without a user', `${symbols} &;=`, (it, host, port) => `"redis://:${it}@${host}:${port}"`],
  ['a URL without a port', symbols, (it, host) => `amqp://app:${it}@${host}/orders`],
  ['a URL with an email address', symbols, (it, host, port) => `smtp://app@example.com:${it}@${host}:${port}`],
  ['a URL in JSON', `${symbols} `, (it, host, port) => inJson(JSON.stringify({ url: `mongodb+srv://app:${it}@${host}:${port}`, n: 1 }))],
  ['a URL with escaped slashes', symbols, (it, host, port) => `amqp:\\/\\/app:${it}@${host}:${port}\\/orders`],
  ["Go's DSN in brackets", symbols, (it, host, port) => `[shop.app:${it}@(${host}:${port})/orders]`],
  ["Go's struct", symbols, (it, host, port) => `{Host:${host} Password:${it} Port:${port}}`],
  ["Python's dictionary", `${symbols} "`, (it, host) => `{'host': '${host}', 'dbPass': '${it}'}`],
  ["Go's DSN", `${symbols} &;=`, (it, host, port) => `app:${it}@tcp(${host}:${port})/orders`],
  ["Oracle's DSN", symbols, (it, host, port) => `jdbc:oracle:thin:app/${it}@${host}:${port}/orders`],
  ['a login without a scheme', symbols.replace('(', ''), (it, host, port) => `app:${it}@${host}:${port}`],
  ["libpq's settings", `${symbols} `, (it, host, port) => `host=${host} password=${it} port=${port}`],
  ["libpq's quoted settings", `${symbols} "=;`, (it, host, port) => `host=${host} password='${it}' port=${port}`],
  ['a query of JDBC', symbols, (it, host, port) => `jdbc:mysql://${host}:${port}/orders?password=${it}&ssl=true`],
  ['ODBC', `${symbols} `, (it, host, port) => `UID=app;PWD=${it};Server=${host},${port}`],
  ["ODBC's braces", `${symbols} ;="`, (it, host, port) => `UID=app;Pwd={${it}};Server=${host},${port}`],
  ['JSON', `${symbols} "'\\{}`, json],
  ['escaped JSON', `${symbols} "'\\{}`, (...parts) => inJson(json(...parts))],
  ['JSON that is escaped twice', `${symbols} "'\\{}`, (...parts) => inJson(inJson(json(...parts)))],
  ['a header', '+/=._-', (it, host) => `Host: ${host} Authorization: Token ${it}`],
  ["a header in Go's map", '+/=._-', (it, host) => `map[Authorization:[Basic ${it}] Host:[${host}]]`],
  ['a header in JSON', '+/=._-', (it, host) => inJson(JSON.stringify({ authorization: `Bearer ${it}`, host }))],
])('%s loses its password and nothing else', (_, symbols, write) => {
  const line = (...parts: Parameters<typeof write>) => `cannot open ${write(...parts)} after 3 attempts: connection refused`
  const property = fc.property(passwordsWith(symbols), hosts, ports, (password, host, port) => {
    const shown = withoutCredentials(line(password, host, port))
    expect(shown).toBe(line('(hidden)', host, port))
    expect(withoutCredentials(shown)).toBe(shown)
  })
  fc.assert(property, { seed: 1, numRuns: 200 })
})

test('a password is hidden in percent-encoding, and where the same line repeats it', () => {
  const property = fc.property(passwordsWith(`${symbols} &=`), (password) => {
    const shown = withoutCredentials(`cannot log in to postgres://app:${encodeURIComponent(password)}@db:5432 with "${password}": denied`)
    expect(shown).toBe('cannot log in to postgres://app:(hidden)@db:5432 with "(hidden)": denied')
  })
  fc.assert(property, { seed: 1, numRuns: 200 })
})

test.each([
  'parse "redis://:PART": invalid port ":PART" after host',
  'parse "postgres://app:PART": first path segment in URL cannot contain colon',
  'cannot parse amqp://app:PART',
  'invalid port ":PART" after host',
  "ValueError: Port could not be cast to integer value as 'PART'",
  'invalid integer value "PART" for connection option "port"',
  'missing "=" after "PART" in connection info string',
  'invalid percent-encoded token: "PART"',
  'JDBC URL invalid port number: PART',
  'could not translate host name "PART@db" to address',
  'Server=db;Password=PART;',
  'app:PART@db/orders',
  'url=postgres%3A%2F%2Fapp%3APART%40db',
  '{"auth":"PART"}',
])('the fragment in %s is hidden', (line) => {
  const property = fc.property(passwordsWith('!*+-_'), (part) => {
    expect(withoutCredentials(line.replaceAll('PART', () => part))).toBe(line.replaceAll('PART', '(hidden)'))
  })
  fc.assert(property, { seed: 1, numRuns: 50 })
})

test.each([
  'Get "https://10.0.0.1:443/api?timeout=5s": denied for bob@example.com',
  'http://web:8080/orders: denied for bob@example.com',
  'https://registry.example.com:443/@shop/web: not found',
  'pulling https://registry:5000/web@sha256:0123abcd failed',
  'pulling docker://web:latest and web:latest@sha256:0123abcd failed',
  'dial http://[::1]:8080 and unix:///run/a.sock',
  'cannot parse http://db:$(PORT)/orders',
  'cannot bind tcp://0.0.0.0:http',
  'pulling registry:5000/web@shop/a failed',
  'member user:bob@example.com has no role',
  'cannot get token: Post "https://login.example.com/": EOF',
  'authorization: denied by the policy',
  'PWD=/home/app bypass=always automountServiceAccountToken=false',
  "Access denied for user 'app'@'10.0.0.7' (using password: YES)",
])('%s has no password', (line) => {
  expect(withoutCredentials(line)).toBe(line)
})

test.each([
  ['postgres://shop.app:12/zq@db:5432', 'postgres://shop.app:(hidden)@db:5432'],
  ['Server=db;Password=zq one two', 'Server=db;Password=(hidden)'],
  ['Server=db;Password=zq one: login failed', 'Server=db;Password=(hidden): login failed'],
  ['Authorization: Digest username="app", response="zq12"', 'Authorization: Digest username="app", response="(hidden)"'],
])('%s becomes %s', (line, expected) => {
  expect(withoutCredentials(line)).toBe(expected)
})

test('a password that is a plain word stays in the sentence around it', () => {
  expect(withoutCredentials('postgres://app:postgres@db:5432: postgres is down')).toBe('postgres://app:(hidden)@db:5432: postgres is down')
})

test.each(['postgres://app:Vk3pear/Heron7@db:5432/orders', 'app:Vk3pear#Heron7@tcp(db:5432)/orders'])(
  'neither a report nor a bundle has the password in %s from a Secret',
  async (address) => {
    const env = [{ name: 'URL', valueFrom: { secretKeyRef: { name: 'login', key: 'url' } } }]
    const line = `FATAL: cannot parse ${address}`
    const pods = [crashingPod('web', { env }), crashingPod('api', { env }, { message: line })]

    const { diagnosis, bundle } = await collectScene({ objects: { pods }, log: line })

    expect(JSON.stringify(diagnosis)).toContain('db:5432')
    expect(JSON.stringify(diagnosis)).not.toMatch(/Vk3|Heron/)
    expect(['Vk3', 'Heron'].flatMap((part) => copiesIn(bundle, part))).toEqual([])
  },
)
