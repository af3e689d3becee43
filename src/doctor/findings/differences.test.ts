import { expect, test } from 'vitest'
import { differenceText, fullDisclosure } from './difference-text.js'
import { differences, drift } from './differences.js'
import { safeDisclosures } from '../changes/disclosure.js'

const texts = (before, after, disclosure = fullDisclosure) => differences(before, after).map((each) => differenceText(each, disclosure))

test('the items of a list are matched by name, whatever their order', () => {
  const [a, b] = [
    { name: 'A', value: 'x' },
    { name: 'B', value: 'y' },
  ]
  expect(texts({ env: [a, b] }, { env: [b, a] })).toEqual([])
  expect(texts({ env: [a, b] }, { env: [b, { ...a, value: 'z' }] })).toEqual(['env[A].value went from "x" to "z"'])
  expect(texts({ env: [a, b] }, { env: [b] })).toEqual(['env[A] was removed (it was {"name":"A","value":"x"})'])
  expect(texts({ env: [a, b] }, { env: [{ ...a, name: 'C' }, b] })).toEqual(['env[A].name went from "A" to "C"'])
  expect(texts({ args: ['-v'] }, { args: ['-q', '-v'] })).toEqual(['args[0] was added as "-q"'])
})

test('a file is reduced to its first changed line', () => {
  expect(texts({ data: { 'app.conf': 'a\n  port 80\nc' } }, { data: { 'app.conf': 'a\n  port 81\nd' } })).toEqual([
    'line 2 of data[app.conf] went from "port 80" to "port 81"',
  ])
})

test('credentials outside Secrets are not shown', () => {
  const object = (secret) => ({
    env: [
      { name: 'DB_PASSWORD', value: secret },
      { name: 'URL', value: `postgres://shop:${secret}@db` },
    ],
    args: [`--api-token=${secret}`],
    data: { API_KEY: secret, 'app.ini': `user=shop\npassword=${secret}\n` },
  })
  const disclosure = safeDisclosures([])({ kind: 'ConfigMap', namespace: 'shop', name: 'web' })
  const shown = [object('hunter3'), { env: [], args: [], data: {} }].flatMap((after) => texts(object('hunter2'), after, disclosure))
  expect(shown).toHaveLength(10)
  expect(shown.join()).not.toContain('hunter')
})

test('defaults, empty values and canonical quantities are no drift', () => {
  const manifest = { ports: [{ port: 80 }], hard: { cpu: 0.5 }, paused: false, selector: { app: 'web' }, resources: { limits: {} } }
  const live = { ports: [{ port: 80, protocol: 'TCP' }], hard: { cpu: '500m' }, type: 'ClusterIP', selector: { app: 'web' } }
  expect(drift(manifest, live)).toEqual([])
  expect(drift(manifest, { ...live, selector: {} }).map((each) => differenceText(each, fullDisclosure))).toEqual([
    'selector.app was removed (it was "web")',
  ])
})

test('only quantity fields are compared as quantities', () => {
  const object = (value) => ({
    env: [{ name: 'VERSION', value }],
    data: { sizeLimit: value },
    resources: { requests: { cpu: value } },
    volumes: [{ name: 'tmp', emptyDir: { sizeLimit: value } }],
  })
  expect(texts(object('1.0'), object('1'))).toEqual(['env[VERSION].value went from "1.0" to "1"', 'data.sizeLimit went from "1.0" to "1"'])
})

test('a setting of a custom resource is no quantity just because its parent is named like a map of them', () => {
  expect(texts({ default: { version: '1.10' } }, { default: { version: '1.1' } })).toEqual(['default.version went from "1.10" to "1.1"'])
})
