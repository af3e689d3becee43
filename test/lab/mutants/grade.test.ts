import { expect, test } from 'vitest'
import type { Mutation } from '../../../src/drills/random/mutation.js'
import { gradeOf } from './grade.js'

const mutation: Mutation = {
  type: 'typo',
  kind: 'Deployment',
  name: 'api',
  path: ['spec', 'template', 'spec', 'containers', 0, 'env', 1, 'value'],
  field: 'spec.template.spec.containers[server].env[DB_HOST].value',
  from: 'postgres',
  to: 'postgers',
}

test.each([
  ['Deployment shop/api sets DB_HOST to an unknown host', '', true, true],
  ['deployment/api fails', 'lookup postgers: no such host', true, false],
  ['container server of Deployment shop/api has a wrong value', '', false, false],
  ['Deployment shop/api-gateway sets DB_HOST', '', false, false],
  ['Deployment shop/web cannot reach Service shop/api in DB_HOST', '', false, false],
  ['Service shop/api does not match DB_HOST', '', false, false],
])('grades "%s" with the evidence "%s"', (cause, line, isRight, isStrictlyRight) => {
  expect(gradeOf(mutation, { cause, evidence: [line], changes: [], remedy: '' })).toMatchObject({ isRight, isStrictlyRight })
})

test("the name of a mount does not identify the mount's path", () => {
  const mount = { ...mutation, path: ['volumeMounts', 0, 'mountPath'], field: 'volumeMounts[config].mountPath', to: '/conig' }
  expect(gradeOf(mount, { cause: 'Deployment shop/api cannot open /config/app.conf', evidence: [], changes: [], remedy: '' }).isRight).toBe(
    false,
  )
})

test('the remedy and the changes count only by the lenient rule', () => {
  const cause = { cause: 'Deployment shop/api fails', evidence: [], changes: ['DB_HOST changed'], remedy: 'Correct DB_HOST.' }
  expect(gradeOf(mutation, cause)).toMatchObject({ isRight: true, isStrictlyRight: false })
})

test('a deleted object needs no field, but a cause', () => {
  const deleted: Mutation = { type: 'delete', kind: 'Secret', name: 'login', path: [], field: '' }
  expect(gradeOf(deleted, { cause: 'Secret shop/login does not exist', evidence: [], changes: [], remedy: '' }).isRight).toBe(true)
  expect(gradeOf(deleted, undefined).isRight).toBe(false)
})
