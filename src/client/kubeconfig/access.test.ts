import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { QuorateError } from '../../base/errors.js'
import { readKubeconfig, readUserKubeconfig } from './read-kubeconfig.js'
import { accessOf } from './access.js'
import { parseKubeconfig } from './config.js'

const folder = mkdtempSync(join(tmpdir(), 'quorate-access-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const file = join(folder, 'config')
const pem = '-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n'
const text = (user: string, cluster = 'server: "https://api.example.com"') => `current-context: c
contexts: [{name: c, context: {cluster: k, user: u}}]
clusters: [{name: k, cluster: {${cluster}}}]
users: [{name: u, user: {${user}}}]
`
const access = (content: string) => accessOf(parseKubeconfig(content, file))

test('reads YAML as kubectl does: merge keys, 1.1 booleans, the last duplicate key and the first document', () => {
  const content = `base: &base {server: "https://base", insecure-skip-tls-verify: yes}\n${text('token: a, token: 0123', '<<: *base')}---\nkind: Pod`
  expect(access(content)).toMatchObject({ server: 'https://base', insecureSkipVerify: true, token: '0123' })
})

test('a server without a scheme is plain HTTP and needs no user', () => {
  const found = access(text('token: t', 'server: "localhost:8080"').replace('name: u', 'name: other'))
  expect(found).toEqual({ name: 'c', server: 'http://localhost:8080', insecureSkipVerify: false, headers: {} })
})

test('credentials in the server URL move to a header, so that the URL can be printed', () => {
  const found = access(text('', 'server: "https://ada:p%40ss@api.example.com/"'))
  expect(found).toMatchObject({ server: 'https://api.example.com', headers: { authorization: `Basic ${btoa('ada:p@ss')}` } })
})

test('a token in the file takes precedence over a plugin', () => {
  expect(access(text('token: t, exec: {command: c, apiVersion: v}'))).not.toHaveProperty('credentials')
})

test.each([
  [text('token: [SECRET]'), 'users[0].user.token: must be a string'],
  [text('token: "SECRET'), 'line'],
  [text('token: SECRET, username: ada'), 'context "c": user "u": has both a token and a username'],
  [text('tokenFile: missing'), 'user "u": tokenFile: open '],
  [text('client-key-data: "SECRET!"'), 'client-key-data: must be base64'],
  [text(`client-certificate-data: ${btoa(pem)}`), 'has a client certificate without a key'],
  [text(`client-certificate-data: ${btoa(pem)}, client-key: ${btoa(pem)}SECRET`), 'client-key: the value looks like inline data'],
  [text('as-groups: [admins]'), 'require the "as" field'],
  [text('auth-provider: {name: gcp}'), 'auth-provider "gcp" is not supported'],
  [text('exec: {command: c, apiVersion: v, interactiveMode: Maybe}'), 'interactiveMode must be one of'],
  [text('', 'server: "https://a", proxy-url: "ftp://ada:SECRET@proxy"'), 'cluster "k": proxy-url must be'],
  [text('', 'server: "https://a", certificate-authority-data: AAAA'), 'certificate-authority-data contains no PEM block'],
  [text('', 'server: "https://a", insecure-skip-tls-verify: "false"'), 'must be true or false'],
  [text('', 'server: "ftp://ada:SECRET@a"'), 'server must be an https:// or http:// URL'],
  [text('').replace('users: [', 'users: [{name: u, user: {token: SECRET}}, '), 'users has two entries named "u"'],
  [text('').replace('name: u', 'name: other'), 'context "c": the users list has no entry named "u"'],
  ['kind: Pod', 'its kind is not Config'],
])('error %#: names the file and the next step, and shows no secret', (content, expected) => {
  let error: QuorateError | undefined
  try {
    access(content)
  } catch (thrown) {
    error = thrown as QuorateError
  }
  expect(error?.message).toContain(`${file}: `)
  expect(error?.message).toContain(expected)
  expect(error?.remedy).toMatch(/\.$/)
  expect(`${error?.stack} ${error?.remedy}`).not.toContain('SECRET')
})

test("proxy variables apply to a user's kubeconfig, but not to a component or to a node's own cluster", () => {
  writeFileSync(file, text('', `server: "https://10.0.0.1", certificate-authority-data: ${btoa(pem)}`))
  const options = { env: { HTTPS_PROXY: 'http://proxy:3128' }, nodeCaFile: join(folder, 'ca.crt') }
  expect(readUserKubeconfig([file], options)?.proxy?.host).toBe('proxy:3128')
  expect(readKubeconfig(file, (path) => path).proxy).toBeUndefined()
  writeFileSync(options.nodeCaFile, pem)
  expect(readUserKubeconfig([file], options)?.proxy).toBeUndefined()
})
