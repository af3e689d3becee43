import { expect, test } from 'vitest'
import type { Container } from '../../api/types/core-v1.js'
import { checkSubPaths, expandSubPath, type KeysOf } from './sub-path.js'

const pod = { metadata: { name: 'web', labels: { app: 'shop' } } }
const keysOf: KeysOf = (kind, name) => (kind === 'configmap' && name === 'known' ? ['A'] : undefined)
const check = (subPathExpr: string, container: Partial<Container>) => () =>
  checkSubPaths(pod, { name: 'main', ...container, volumeMounts: [{ name: 'data', mountPath: '/data', subPathExpr }] }, keysOf)
const field = (fieldPath: string) => ({ env: [{ name: 'A', valueFrom: { fieldRef: { fieldPath } } }] })
const key = (name: string, key: string) => ({ env: [{ name: 'A', valueFrom: { configMapKeyRef: { name, key, optional: true } } }] })

test('variables are replaced, and an escaped one is not', () => {
  expect(expandSubPath('$(A)/$$(B)/..a', () => 'a')).toBe('a/$(B)/..a')
})

test.each<[string, Partial<Container>]>([
  ['$(A)', { env: [{ name: 'A', value: '$(UNSET)' }] }],
  ['$(A)', field("metadata.labels['app']")],
  ['$(A)', field('status.podIP')],
  ['$(A)', key('known', 'A')],
  ['$(A)', key('unknown', 'B')],
  ['$(X_A)', { envFrom: [{ prefix: 'X_', configMapRef: { name: 'known' } }] }],
  ['$(B)', { envFrom: [{ secretRef: { name: 'known' } }] }],
  ['$(DB_SERVICE_HOST)/$(DB_PORT_80_TCP_ADDR)', {}],
])('%s can be expanded with %j', (expression, container) => {
  expect(check(expression, container)).not.toThrow()
})

test.each<[string, Partial<Container>, string]>([
  ['$(B)/$(A)', {}, 'missing value for A, B'],
  ['$(A)', { env: [{ name: 'A' }] }, 'missing value for A'],
  ['$(A)', field("metadata.labels['tier']"), 'missing value for A'],
  ['$(A)', key('known', 'B'), 'missing value for A'],
  ['$(B)', { envFrom: [{ configMapRef: { name: 'known' } }] }, 'missing value for B'],
  ['$(A)', { envFrom: [{ prefix: 'X_', secretRef: { name: 'unknown' } }] }, 'missing value for A'],
  ['$(A)', { env: [{ name: 'A', value: '/logs' }] }, 'must not be an absolute path'],
  ['a/$(A)', { env: [{ name: 'A', value: '..' }] }, "must not contain '..'"],
])('%s cannot be expanded with %j', (expression, container, message) => {
  expect(check(expression, container)).toThrow(message)
})
