import { expect, it } from 'vitest'
import type { ApiRequest } from '../handler.js'
import { deletionOptions } from './deletion-options.js'

const read = (query: string, body?: object | null) =>
  deletionOptions({
    query: new URLSearchParams(query),
    credentials: { header: () => 'application/json' },
    body: () => Promise.resolve(new TextEncoder().encode(body === undefined ? '' : JSON.stringify(body))),
  } as unknown as ApiRequest)
const causes = async (query: string, body?: object) =>
  read(query, body).then(
    () => [],
    (error: { status: { details?: { causes?: { reason: string; field: string }[] } } }) =>
      error.status.details?.causes?.map(({ reason, field }) => `${reason} ${field}`) ?? ['BadRequest'],
  )

it('reads options and preconditions from the query if there is no body', async () => {
  expect(await read('propagationPolicy=Orphan&gracePeriodSeconds=3&dryRun=All&uid=u&resourceVersion=7')).toEqual({
    options: { propagationPolicy: 'Orphan', gracePeriodSeconds: 3, preconditions: { uid: 'u', resourceVersion: '7' } },
    dryRun: true,
  })
})

it('treats any query value except false and 0 as true', async () => {
  const policyOf = async (word: string) => (await read(`orphanDependents=${word}`)).options.propagationPolicy
  expect(await Promise.all(['true', '', 'False', '0'].map(policyOf))).toEqual(['Orphan', 'Orphan', 'Background', 'Background'])
})

it('ignores the query if there is a body', async () => {
  expect(await read('dryRun=All&propagationPolicy=Foo', { orphanDependents: true })).toEqual({
    options: { propagationPolicy: 'Orphan' },
    dryRun: false,
  })
})

it('treats a null body as empty options', async () => {
  expect(await read('dryRun=All', null)).toEqual({ options: {}, dryRun: false })
})

it('rejects conflicting or unknown propagation options, and other kinds', async () => {
  expect(await causes('', { propagationPolicy: 'Orphan', orphanDependents: true })).toEqual(['FieldValueInvalid propagationPolicy'])
  expect(await causes('propagationPolicy=Foo')).toEqual(['FieldValueNotSupported propagationPolicy'])
  expect(await causes('', { kind: 'ConfigMap', apiVersion: 'v1' })).toEqual(['BadRequest'])
})
