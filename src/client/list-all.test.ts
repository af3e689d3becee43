import { expect, test } from 'vitest'
import { StatusError } from '../api/status.js'
import type { ListOptions } from './client.js'
import { listAll } from './list-all.js'

const item = (name: string) => ({ metadata: { name } })

function failingSecondPage(code: number) {
  return {
    async list({ limit, continue: next, namespace = '' }: ListOptions = {}) {
      if (next) throw new StatusError({ status: 'Failure', code })
      return limit
        ? { items: [item('deleted')], resourceVersion: '1', continue: 'next' }
        : { items: [item(namespace)], resourceVersion: '9' }
    },
  }
}

test('an expired continue token discards the pages read so far and lists everything at once', async () => {
  expect(await listAll(failingSecondPage(410), { namespace: 'shop' })).toEqual({ items: [item('shop')], resourceVersion: '9' })
  await expect(listAll(failingSecondPage(403), {})).rejects.toMatchObject({ code: 403 })
})
