import { expect, test } from 'vitest'
import { inPasswordForms, inWeakForms } from './password-forms.js'

const found = (find, text) => find(text).map((span) => text.slice(...span))
const hex = (length) => '9f3c'.repeat(length / 4)
const uuid = '6f1c2a9e-41d7-4b0a-9c55-0d8e7a13b2f4'

test.each([
  'Plumtart24',
  'hunter22',
  '7plum7tart',
  'PLUM7tart',
  'plum#tart',
  'Plum!$Tart',
  'P@ssw0rd',
  'admin123',
  'Admin#2024',
  'my-s3cr3t',
  'plum7_tart',
  'x9Kq2mZ7',
  'o\\u0026K4\\u003cvy7',
  'k3j9x8w2p5q7',
  hex(24),
  hex(64).toUpperCase(),
  uuid,
])('%s has the form of a password', (word) => {
  for (const text of [word, `near "${word}" at 3`, `user/${word}@db.example.com`, `it was ${word}.`, `line 3: ${word}: not found`])
    expect(new Set(found(inPasswordForms, text)), text).toEqual(new Set([word]))
})

test.each([
  'plum123',
  'maxmemory',
  'plum_tart_2',
  'Http2Connection',
  'postgres15',
  'WalrusException$Tundra',
  '\\u003cwalrus\\u003e',
  'MicroK8s',
  'v2alpha1',
  'admin12_table',
  'tableadmin_123',
  'plum2.example.com',
  'v1.30.2+rke2r1',
  '1.30.2+rke2r1',
  'plum-7d9f8b6c5-x2x9z',
  'plum-x2x9z',
  'plum%2Ftart',
  'vol-0abc123def4567890',
  '0xc000a1b2c3',
  '20250302T101112Z',
  '12h30m20s15ms',
  '512.25MiB_free',
  '500millis',
  'AADSTS7000215',
  '1'.repeat(30),
  `sha256:${hex(64)}`,
  `containerd://${hex(64)}`,
  `sandbox "${hex(64)}"`,
  `"requestId": "${uuid}"`,
  `pvc-${uuid}`,
  `${hex(24)}-1`,
])('%s is no password', (word) => {
  expect(found(inPasswordForms, `error: ${word} failed`)).toEqual([])
})

test.each([
  ['plum-walrus-tundra', true],
  ['Plum-Walrus-Tundra-42', true],
  ['plum-walrus-service', false],
  ['plum-walrus-tundra.example.com', false],
  ['www.plum-walrus-tundra', false],
  ['PlumWalrusTundra', false],
])('%s is a passphrase: %s', (word, isOne) => {
  expect(found(inWeakForms, `args: "${word}"`)).toEqual(isOne ? [word] : [])
})

test.each([
  ['login -p 82809658 -O', true],
  ['bad value "82809658"', true],
  ['login -p 8280965', false],
  ['read 82809658 bytes', false],
  ['sleep -t 82809658ms', false],
])('%s has a PIN: %s', (text, hasOne) => {
  expect(found(inWeakForms, text)).toEqual(hasOne ? ['82809658'] : [])
})

test.each([
  ['+ sed -i s/PW/Walrus/4/g file', ['s/PW/Walrus/4/g']],
  ["log: ++ tundra --user='walrus' --login=plum sleep", ['walrus', 'plum']],
  ['one + tundra walrus', []],
])('the trace %s has the unusual words %j', (text, words) => {
  expect(found(inWeakForms, text)).toEqual(words)
})
