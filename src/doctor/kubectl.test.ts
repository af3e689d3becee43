import { expect, test } from 'vitest'
import { aimedAt, kubectlOn } from './kubectl.js'
import { brokenRules } from './testdata/command-rules.js'

test('Helm gets its own flag for the context', () => {
  expect(aimedAt({ context: 'prod' }, 'helm rollback shop 1 && kubectl get pods')).toBe(
    'helm --kube-context=prod rollback shop 1 && kubectl --context=prod get pods',
  )
})

test('a custom resource is not taken for the built-in kind of the same name', () => {
  const subject = { kind: 'Service', namespace: 'shop', name: 'web', group: 'serving.knative.dev' }
  expect(kubectlOn('edit', subject)).toBe('kubectl edit service.serving.knative.dev web -n shop')
})

test.each([
  ['kubectl edit httproute web -n shop', 'name the API group'],
  ['kubectl rollout undo deployment.apps web', 'and the namespace'],
  ['cat web.yaml | kubectl apply -f -', 'in a named namespace'],
  ['echo web | xargs kubectl logs', 'select the diagnosed cluster'],
  ['kubectl delete pv data', 'start with a safe step'],
  ['kubectl delete pod web -n shop --force', 'save an object'],
  ['sed -i s/a/b/ /etc/hosts', 'save a file'],
])('the rules for commands reject %s', (command, rule) => {
  expect(brokenRules([command])).toContainEqual(expect.stringContaining(rule))
})
