import { lintSource } from '@secretlint/core'
import { creator } from '@secretlint/secretlint-rule-preset-recommend'
import { expect, test } from 'vitest'
import { replaceSpans } from './spans.js'
import { capitals, digits, hexDigits, lowercase, random } from '../redaction/testdata/made-up.js'
import { inTokenFormats } from './token-formats.js'

const shown = (text: string): string => replaceSpans(text, inTokenFormats(text), () => '*')
const hex = (length: number): string => random(length, hexDigits)
const base64 = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')
const pemLine = (word: string): string => `-----${word} RSA ${'PRIVATE'} KEY-----`

/** The prefix and the rest of a token for each of secretlint's rules that knows a prefix. */
const knownToSecretlint: readonly (readonly [string, string])[] = [
  ['ghp_', random(36)],
  ['github_pat_', `${random(22)}_${random(59)}`],
  ['glpat-', random(20)],
  ['xoxb-', `${random(12, digits)}-${random(13, digits)}-${random(24)}`],
  ['npm_', random(36)],
  ['sk-proj-', `${random(74)}T3Blbk${'FJ'}${random(74)}`],
  ['sk-ant-api03-', `${random(93)}AA`],
  ['gsk_', random(52)],
  ['hf_', random(34, capitals + lowercase)],
  ['lin_api_', random(40)],
  ['ntn_', random(11, digits) + random(35)],
  ['SG.', `${random(22)}.${random(43)}`],
  ['shpat_', hex(32)],
  ['glsa_', `${random(32)}_${hex(8)}`],
  ['glc_', random(60)],
  ['ops_', Buffer.from(JSON.stringify({ secretKey: random(90) })).toString('base64')],
  ['hvs.', random(95)],
  ['vcp_', random(40)],
  ['dapi', hex(32)],
  ['dckr_pat_', random(27)],
  ['figd_', random(40)],
]

test.each(knownToSecretlint)('a token that starts with %s is hidden, as secretlint would report it', async (prefix, rest) => {
  const content = `rejected ${prefix}${rest} twice`
  const config = { rules: [{ id: creator.meta.id, rule: creator }] }

  const { messages } = await lintSource({ source: { content, filePath: 'app.log', contentType: 'text' }, options: { config } })

  expect(messages).not.toEqual([])
  expect(shown(content)).toBe('rejected * twice')
})

test('an update of secretlint has added no vendor', () => {
  const rules = creator.rules.map(({ meta }) => meta.id.replace('@secretlint/secretlint-rule-', ''))

  expect(rules.join(' ')).toBe(
    'aws gcp privatekey npm basicauth slack sendgrid shopify github gitlab grafana openai anthropic groq huggingface linear notion 1password database-connection-string hashicorp-vault vercel databricks docker figma filter-comments',
  )
})

test.each([
  ['AGE-SECRET-KEY-', random(59, capitals + digits)],
  ['ATATT', random(100)],
  ['cfut_', random(48)],
  ['dop_v1_', hex(64)],
  ['glrt-', random(20)],
  ['hf_', 'watermelonsandlemons'],
  ['glpat-', `${random(14)}-plum7`],
  ['AIza', random(35)],
  ['ya29.', random(90)],
  ['sha256~', random(43)],
  ['pypi-Ag', random(80)],
  ['sk_live_', random(24)],
  ['tskey-auth-', `${random(12)}-${random(32)}`],
  ['AKIA', random(16, capitals + digits)],
  ['abc8Q~', random(34)],
  ['eyJ', `${base64({ alg: 'none' }).slice(3)}.${base64({ sub: 'web' })}.${random(40)}`],
  ['k3x9ab.', random(16, lowercase + digits)],
  ['K10', `${hex(64)}::server:plum`],
  ['$2y$', `10$${random(53)}`],
])('a token that starts with %s is hidden, also after an escape', (prefix, rest) => {
  expect(shown(`rejected "${prefix}${rest}"`)).toBe('rejected "*"')
  expect(shown(`rejected\\n${prefix}${rest} twice`)).toBe('rejected\\n* twice')
})

test.each([
  ['https://hooks.chat.example/services/T01/B02/SECRET: EOF', hex(24)],
  ['https://chat.example/api/webhooks/12/SECRET/slack', random(60)],
  ['http://hc-ping.example/SECRET', `${hex(8)}-${hex(4)}-${hex(4)}-${hex(4)}-${hex(12)}`],
  ['https://api.telegram.example/bot712345678:SECRET/send', `AA${random(33)}`],
  ['rejected token-x7k2p:SECRET', random(54, lowercase + digits)],
  [`${pemLine('BEGIN')}\nSECRET\n${pemLine('END')}`, `${random(64)}\n${random(30)}==`],
  [`{"key":"${pemLine('BEGIN')}\\nSECRET"}`, `${random(64)}\\n${random(30)}`],
])('only the secret part of %j is hidden', (form, secret) => {
  expect(shown(form.replace('SECRET', secret))).toBe(form.replace('SECRET', '*'))
})

test.each([
  'npm_config_registry_mirror is not set',
  'pod sk-gateway-7d9f8c6b5-x2k4z is not ready',
  `task-${hex(32)} has failed`,
  'cannot load config.authenticationio',
  `Get "https://registry.example/v2/blobs/${hex(64)}": EOF`,
  `Post "https://${hex(20)}.hooks.example": EOF`,
  `Post "https://${hex(20)}/hooks": EOF`,
  'Post "https://webhook.shop.svc/validate-networking-ingress": EOF',
  `-----BEGIN CERTIFICATE-----\n${random(64)}`,
])('%j has no token', (text) => {
  expect(shown(text)).toBe(text)
})
