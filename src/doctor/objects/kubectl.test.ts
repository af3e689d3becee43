import { expect, test } from 'vitest'
import { aimedAt, kubectlOn, logCommand } from './kubectl.js'
import { brokenRules } from '../testdata/command-rules.js'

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
  ['quorate etcd member remove 3', 'save etcd'],
  ['etcdctl --endpoints a compact 9 && etcdctl snapshot save "$(mktemp a.XXXXXX)" && true', 'save etcd'],
  ['iptables -D INPUT -j DROP', 'rules, routes'],
  ['iptables-save > "$(mktemp a.XXXXXX)" && nft delete rule inet a b handle 1', 'rules, routes'],
  ['ip route del blackhole 10.0.0.0/8', 'rules, routes'],
  ['kubeadm certs renew all', 'certificates'],
  [`kubectl patch -p '[{"op":"test","path":"/rules/10","value":1},{"op":"remove","path":"/rules/1/verbs"}]'`, 'test a list item'],
  [`kubectl patch configmap coredns -n kube-system -p '{"data":{"Corefile":". {\\n}"}}'`, 'print no file'],
  ['kubectl describe pv data && kubectl delete pv data', 'keep a last resort apart'],
])('the rules for commands reject %s', (command, rule) => {
  expect(brokenRules([command])).toContainEqual(expect.stringContaining(rule))
})

test('the command for a log keeps its flags', () => {
  const pod = { metadata: { namespace: 'shop', name: 'web' } }

  expect(logCommand(pod, { name: 'main' })).toBe('kubectl logs web -n shop -c main')
  expect(logCommand(pod)).toBe('kubectl logs web -n shop --all-containers')
})
