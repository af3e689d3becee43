import { expect, it } from 'vitest'
import { StatusError } from '../../api/status.js'
import { examine } from './examination.js'
import { amended, gathered } from './partly-checked.js'

const finding = { cause: 'it fails', about: [], evidence: [], remedy: 'Fix it.' }

function examineWith(error) {
  const check = { id: 'test', run: () => gathered([Promise.reject(error), Promise.resolve(finding)]) }
  return examine([amended(check, () => ({ retry: ['true'] }))], {})
}

it('keeps and amends the other findings if one read is forbidden', async () => {
  const { found, notChecked } = await examineWith(new StatusError({ code: 403, message: 'denied' }))
  expect(found).toMatchObject([{ ...finding, retry: ['true'] }])
  expect(notChecked).toEqual([{ check: 'test', why: 'denied' }])
})

it('does not excuse any other error', async () => {
  expect((await examineWith(new Error('bug'))).isIncomplete).toBe(true)
})
