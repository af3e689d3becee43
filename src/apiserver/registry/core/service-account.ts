import type { ServiceAccount } from '../../../api/types/core-v1.js'
import type { Strategy } from '../strategy.js'

/** Secret references keep only their name, because they always refer to the ServiceAccount's namespace. */
export const serviceAccountStrategy: Strategy<ServiceAccount> = {
  resource: { group: '', resource: 'serviceaccounts' },
  generation: 'none',
  prepareForCreate: keepNames,
  prepareForUpdate: keepNames,
}

function keepNames(account: ServiceAccount): void {
  if (account.secrets) account.secrets = account.secrets.map(({ name }) => (name === undefined ? {} : { name }))
}
