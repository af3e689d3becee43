import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { it } from 'vitest'
import { root } from '../../docs/pages.js'
import { isOnPath } from '../../support/programs.js'
import { createAccount, installTimeoutMs } from './account.js'
import { checkAction } from './action.js'

it('the GitHub Action builds Quorate and starts a cluster', { timeout: installTimeoutMs }, async ({ skip, onTestFinished }) => {
  skip(!['bash', 'git'].every(isOnPath) || !existsSync(join(root, '.git')), 'needs bash, git and a clone')
  const account = await createAccount()
  onTestFinished(() => account.remove())
  await checkAction(account)
})
