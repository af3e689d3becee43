import { expect, it } from 'vitest'
import { validationErrors } from '../../api/validation/testdata/validate.js'
import { removeData } from './data.js'

const large = 'canary'.repeat(200_000)

it.each([
  ['tls', { 'tls.crt': 'canary', 'tls.key': 'canary' }, true],
  ['tls', { 'tls.crt': 'canary' }, false],
  ['ssh-auth', { 'ssh-privatekey': 'canary' }, true],
  ['ssh-auth', { 'ssh-privatekey': '' }, false],
  ['dockerconfigjson', { '.dockerconfigjson': '{"auths":"canary"}' }, true],
  ['dockerconfigjson', { '.dockerconfigjson': 'canary' }, false],
  ['dockercfg', { '.dockercfg': '{"a":"canary"}' }, true],
  ['basic-auth', { password: large }, false],
  ['service-account-token', {}, false],
])('a Secret of type %s stays as valid as it was (%#)', (type, texts, isValid) => {
  const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, btoa(text)]))
  const secret = { kind: 'Secret', metadata: { name: 'a' }, type: `kubernetes.io/${type}`, data }
  const errors = validationErrors('/secrets', structuredClone(secret))
  removeData(secret)
  expect(errors.length === 0).toBe(isValid)
  expect(validationErrors('/secrets', secret)).toEqual(errors)
  expect(Object.values(data).map(atob).join()).not.toContain('canary')
})

it('a ConfigMap that is too large stays so', () => {
  const configMap = { kind: 'ConfigMap', metadata: { name: 'a' }, data: { a: large } }
  removeData(configMap)
  expect(validationErrors('/configmaps', configMap)).toHaveLength(1)
  expect(configMap.data.a).not.toContain('canary')
})

it('does not encode stringData, and keeps the null that removes a key', () => {
  const secret = { kind: 'Secret', metadata: {}, type: 'kubernetes.io/dockercfg', stringData: { '.dockercfg': '{"a":1}', old: null } }
  removeData(secret)
  expect(secret.stringData).toEqual({ '.dockercfg': '{}', old: null })
})

it.each([
  ['kubernetes.io/service-account-token', 'Opaque'],
  ['kubernetes.io/tls', 'kubernetes.io/tls'],
])('an exported Secret of type %s gets the type %s', (type, expected) => {
  const secret = { kind: 'Secret', metadata: { uid: 'a' }, type }
  removeData(secret)
  expect(secret.type).toBe(expected)
})
