import { generateKeyPairSync } from 'node:crypto'
import { expect, test } from 'vitest'
import { redact } from './redact.js'

const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const key = String(pair.privateKey.export({ type: 'pkcs8', format: 'pem' }))
const publicKey = String(pair.publicKey.export({ type: 'spki', format: 'pem' }))
const base64 = (text: string) => Buffer.from(text).toString('base64')
const indented = (text: string) => text.replace(/^(?=.)/gm, '    ')
const keyLines = key.trim().split('\n').slice(1, -1)

test('a private key becomes its public key, also in YAML and in base64', () => {
  expect(redact(key)).toBe(publicKey)
  expect(redact(`tls:\n  privateKey: |\n${indented(key)}a: b`)).toBe(`tls:\n  privateKey: |\n${indented(publicKey)}a: b`)
  expect(redact(`client-key-data: ${base64(key)}\n`)).toBe(`client-key-data: ${base64(publicKey)}\n`)
  expect(redact(`tls.key: >\n  ${base64(key).replace(/.{60}/g, '$&\n  ')}\na: b`)).toBe(`tls.key: >\n  ${base64(publicKey)}\na: b`)
})

test.each([
  ['without its end', key.slice(0, -40)],
  ['without its start', key.slice(40)],
  ['without its start, in a log', key.slice(40).replace(/^/gm, '2026-01-01T00:00:00Z stdout F ')],
  ['in JSON', JSON.stringify({ key })],
])('no line remains of a key %s', (_, text) => {
  for (const line of keyLines) expect(redact(text)).not.toContain(line.slice(-20))
})

test.each([
  '      secret: s3cr3t==\n',
  '- name: a\n  secret: |\n    s3cr3t\n\n    s3cr3t\n- name: b\n  secret: >-\n    s3cr3t',
  'token:\r\n  s3cr3t\r\n',
  'password: "two s3cr3t \\" s3cr3t"',
  "password: 'it''s s3cr3t'",
  '{"access_token":"s3cr3t"}',
  '"{\\"apiKey\\":\\"s3cr3t\\"}"',
  'Environment=DB_PASSWORD=s3cr3t AWS_SECRET_ACCESS_KEY=s3cr3t',
  'kubeadm join --token s3cr3t --certificate-key s3cr3t',
  'Authorization: Bearer s3cr3ts3cr3t',
  'postgres://shop:a@s3cr3t@db/shop',
  'sent eyJhbGciOi.s3cr3t.s3cr3t',
  'joined with abcdef.s3cr3t0123456789.',
  'client-key-data: s3cr3t',
  '- name: DB_PASSWORD\n  value: a s3cr3t',
  '{\n  "key": "API_KEY",\n  "value": "s3cr3t"\n}',
])('removes the secret from %j', (text) => {
  expect(redact(text)).not.toContain('s3cr3t')
  expect(redact(redact(text))).toBe(redact(text))
})

test.each([
  'volumes:\n- secret:\n    secretName: db\n- secret: {secretName: db}\n',
  'automountServiceAccountToken: false',
  '--token-auth-file=/etc/tokens --tls-private-key=/etc/kubernetes/a.key --password=$(PASSWORD)',
  'failed to fetch token: connection refused',
  'secret "db" not found at https://10.0.0.1:6443/api',
  `certificate-authority-data: ${base64(publicKey)}`,
])('keeps %j', (text) => {
  expect(redact(text)).toBe(text)
})

test('equal secrets stay equal, and the rest of the YAML stays in place', () => {
  const [first, , second, third] = redact('secret: YWJjZA==\na: b\nsecret: |\n  YWJjZA==\nsecret: YWJjZQ==').split('\n')
  expect(first).toMatch(/^secret: redacted-8-[\da-f]{12}-4bytes$/)
  expect(second).toBe(first)
  expect(third).not.toBe(first)
})
