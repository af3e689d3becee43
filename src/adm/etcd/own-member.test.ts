import { expect, it } from 'vitest'
import { flagIn, ownMember, withMemberFlags, withoutComments } from './own-member.js'

const manifest = { '/etc/kubernetes/manifests/etcd.yaml': '    - --name=pod\n' }
const service = { '/etc/etcd/etcd.env': 'ETCD_ARGS="--name=service"\n' }

it.each([
  ['a manifest', manifest, 'pod'],
  ['a service', service, 'service'],
  ['both', { ...manifest, ...service }, 'pod'],
  ['neither', {}, undefined],
])('finds the member of a host with %s', (_, texts, kind) => {
  const member = ownMember({ read: (path) => texts[path] })

  expect([member?.runsAs, member?.flag('name')]).toEqual([kind, kind])
})

it.each([
  ['--name=a', 'a'],
  ['- "--name=ab"', 'ab'],
  ["- '--name=ab'", 'ab'],
  ['--name=a --name=b --name=c --other=d', 'c'],
  ['--name=a\n# --name=b', 'a'],
  ['--name=a # or --name=b', 'a'],
  ['# old\n--name=a', 'a'],
  ['--name=a#b', 'a#b'],
  ['#--name=a', undefined],
  ['--host-name=a', undefined],
])('reads the flag that takes effect in %j', (text, value) => {
  expect(flagIn(text, 'name')).toBe(value)
})

it('blanks out comments without moving the other text', () => {
  expect(withoutComments('a # b\nc')).toBe('a    \nc')
})

it.each([
  ['replaces a flag', '--x=old --y=2', '--x=1 --y=2'],
  ['replaces only the flag that takes effect', '--x=a --x=b # --x=c', '--x=a --x=1 # --x=c'],
  ['adds a word', 'ARGS="--initial-cluster=a --y=2"', 'ARGS="--initial-cluster=a --x=1 --y=2"'],
  ['adds an item', '  - etcd\n  - --initial-cluster=a\n  - --y=2', '  - etcd\n  - --initial-cluster=a\n  - --x=1\n  - --y=2'],
  ['adds an item without indentation', '- --initial-cluster=a', '- --initial-cluster=a\n- --x=1'],
  ['adds an item with wide spacing', '-   --initial-cluster=a', '-   --initial-cluster=a\n-   --x=1'],
  ['adds an item in double quotes', ' - "--initial-cluster=a"\n', ' - "--initial-cluster=a"\n - "--x=1"\n'],
  ['adds an item in single quotes', " - '--initial-cluster=a'\n", " - '--initial-cluster=a'\n - '--x=1'\n"],
  ['adds a word to an item with a whole command', ' - etcd --initial-cluster=a\n', ' - etcd --initial-cluster=a --x=1\n'],
  ['adds a word after a dash that starts no item', 'etcd - --initial-cluster=a', 'etcd - --initial-cluster=a --x=1'],
  ['adds nothing without --initial-cluster', '--y=2', '--y=2'],
])('%s', (_, text, expected) => {
  expect(withMemberFlags(text, { x: '1' })).toBe(expected)
})
