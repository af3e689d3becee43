import { expect, test } from 'vitest'
import { quoted } from '../findings/conclusion.js'
import { headline } from './headline.js'

const cause = 'Service shop/gate has no load balancer'
const wrappers = 'Error syncing load balancer: failed to ensure load balancer: creating load balancer: '
const reason = 'QuotaReached. This account may have only two balancers.'

test('drops the prefixes and wrappers of a message that would fit', () => {
  const message = 'level=error msg="failed to sync: failed to bind: port 30080 of Service shop/gate is taken"'

  expect(headline({ cause, message }).sentence).toBe(`${cause}: port 30080 of Service shop/gate is taken`)
})

test.each([1, 4])('keeps the reason between %i sets of wrappers and the sentences that follow it', (times) => {
  const advice = 'Ask your administrator for more, and then wait for the next attempt. '.repeat(3)
  const message = quoted(`(combined from similar events): ${wrappers.repeat(times)}the provider says: ${reason} ${advice}Status: 400.`)

  expect(headline({ cause, message }).sentence).toContain(`${cause}: the provider says: ${reason}`)
})

test('hides a password before it shortens the message', () => {
  const message = `${'a '.repeat(100)}app:Vk3 plum@tcp(db:3306)/orders${' b'.repeat(15)}`

  expect(headline({ cause, message }).sentence).toContain('(hidden)')
  expect(headline({ cause, message }).sentence).not.toContain('plum')
})
