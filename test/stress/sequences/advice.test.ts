import { expect, it } from 'vitest'
import { wordsOf } from './advice.js'

it.each([
  ['quorate etcd defrag -c own', ['quorate', 'etcd', 'defrag', '-c', 'own']],
  [String.raw`quorate ssh cp-1 -- 'a && b '\''$c'\'`, ['quorate', 'ssh', 'cp-1', '--', "a && b '$c'"]],
  ['kubectl -n a delete pod "b"', ['kubectl', '-n', 'a', 'delete', 'pod', 'b']],
  ['quorate etcd defrag', undefined],
  ['quorate etcd defrag -c own --endpoints https://etcd.example', undefined],
  ['quorate doctor --ssh node.example', undefined],
  ['quorate up own && true', undefined],
  ['systemctl restart kubelet', undefined],
  ['kubectl edit pod a', undefined],
])('reads the advice %s as %j', (command, words) => {
  expect(wordsOf(command, 'own')).toEqual(words)
})
