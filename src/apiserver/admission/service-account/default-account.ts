/** Waits for the `default` ServiceAccount of a new namespace, which a controller creates shortly after the namespace. */
import type { ServiceAccount } from '../../../api/types/core-v1.js'
import type { Clock } from '../../../base/clock.js'
import { realClock } from '../../../base/real-clock.js'
import type { ServerLister } from '../../access.js'

const waitMs = 2000

/** Resolves when the lister has the account, or when the wait is over. */
export function waitForDefaultAccount(accounts: ServerLister<ServiceAccount>, clock: Clock, namespace: string): Promise<void> {
  const key = `${namespace}/default`
  if (accounts.get(key)) return Promise.resolve()
  return new Promise((resolve) => {
    const finish = () => {
      for (const cancel of cancels) cancel()
      resolve()
    }
    const cancels = [
      accounts.onChange((changed, account) => {
        if (changed === key && account) finish()
      }),
      clock.timer(waitMs, finish),
      // A virtual clock stands still while a test awaits this request, so real time must end the wait too.
      realClock().timer(waitMs, finish),
    ]
  })
}
