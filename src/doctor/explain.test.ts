import { expect, test } from 'vitest'
import { checkSummaries, explain } from './explain.js'

test('every check has a unique ID', () => {
  const ids = checkSummaries.map(({ id }) => id)
  expect(ids).toEqual([...new Set(ids)])
})

test('an explanation includes the title of its check', () => {
  expect(explain('image-pull')).toMatchObject({ title: 'containers whose image cannot be pulled', reads: expect.stringContaining('Pods') })
})

test.each([
  ['image-pul', /^Did you mean image-pull\?/],
  ['CrashLoopBackOff', /^Did you mean crash-loop\?/],
  ['ingress', /ingress-backend, ingress-tls/],
  ['constructor', /^Run/],
])('the unknown ID %s gets the similar IDs', (id, remedy) => {
  expect(() => explain(id)).toThrow(expect.objectContaining({ code: 'TargetUnknown', remedy: expect.stringMatching(remedy) }))
})
