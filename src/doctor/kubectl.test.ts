import { expect, test } from 'vitest'
import { aimedAt } from './kubectl.js'

test('Helm gets its own flag for the context', () => {
  expect(aimedAt({ context: 'prod' }, 'helm rollback shop 1 && kubectl get pods')).toBe(
    'helm --kube-context=prod rollback shop 1 && kubectl --context=prod get pods',
  )
})
