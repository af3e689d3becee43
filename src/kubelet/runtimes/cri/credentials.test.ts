import { expect, it } from 'vitest'
import { type Credential, credentialsInSecret } from './credentials.js'

const base64 = (text: string): string => Buffer.from(text).toString('base64')
const read = (document: unknown, name = '.dockerconfigjson'): Credential[] =>
  credentialsInSecret((key) => (key === name ? Buffer.from(JSON.stringify(document)) : undefined))

it.each([
  ['"auth" overrides the other fields', { username: 'old', password: '', auth: base64('zoë:pä:ß') }],
  ['"auth" is UTF-8, and needs no padding', { auth: base64('zoë:pä:ß').replaceAll('=', '') }],
  ['names have any letter case', { Username: 'zoë', password: 'old', PASSWORD: 'pä:ß', Auth: '' }],
])('in a pull Secret, %s', (_, entry) => {
  const expected = [{ pattern: 'images.test', auth: { username: 'zoë', password: 'pä:ß' } }]
  expect(read({ auths: { 'images.test': entry } })).toEqual(expected)
  expect(read({ Auths: { 'images.test': entry } })).toEqual(expected)
  expect(read({ 'images.test': entry }, '.dockercfg')).toEqual(expected)
})

it.each([{ auth: base64('no colon') }, { auth: `!${base64('a:b')}` }, { password: 7 }])('ignores a Secret with the entry %j', (entry) => {
  expect(read({ auths: { 'images.test': entry } })).toEqual([])
})
