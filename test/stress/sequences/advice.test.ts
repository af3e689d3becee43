import { expect, it } from 'vitest'
import { commandsOf } from './advice.js'

it.each([
  ['quorate etcd defrag -c own', [['quorate', 'etcd', 'defrag', '-c', 'own']]],
  [String.raw`quorate ssh cp-1 -- 'a && b '\''$c'\'`, [['quorate', 'ssh', 'cp-1', '--', "a && b '$c'"]]],
  ['kubectl -n a delete pod "b"', [['kubectl', '-n', 'a', 'delete', 'pod', 'b']]],
  [
    'quorate etcd snapshot save "$(mktemp a.XXX)" -c own && quorate up',
    ['quorate etcd snapshot save a.XXX -c own'.split(' '), ['quorate', 'up']],
  ],
  ['quorate up $NAME', []],
  ['quorate etcd defrag', []],
  ['quorate etcd defrag -c own --endpoints https://etcd.example', []],
  ['quorate doctor --ssh node.example', []],
  ['quorate up own && true', []],
  ['systemctl restart kubelet', []],
  ['kubectl edit pod a', []],
])('reads the advice %s as %j', (command, words) => {
  expect(commandsOf(command, 'own')).toEqual(words)
})
