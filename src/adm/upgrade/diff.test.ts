import { expect, it } from 'vitest'
import type { StaticPod } from '../../manifests/static-pod.js'
import { unifiedDiff } from './diff.js'

const podWith = (container: object): StaticPod => ({ metadata: { name: 'etcd' }, spec: { containers: [container] } })
const diff = (before: object, after: object): string =>
  unifiedDiff({ path: '/etcd.yaml', current: podWith(before), merged: podWith(after) })

it('has the format of diff -u, and is empty for equal pods', () => {
  expect(diff({ image: 'old' }, { image: 'new' })).toMatch(
    /^--- \/etcd.yaml\n\+\+\+ after the upgrade\n@@ .*-  - image: old\n\+  - image: new\n$/s,
  )
  expect(diff({ image: 'old' }, { image: 'old' })).toBe('')
})

it.each([
  ['a variable', (secret: string) => ({ env: [{ name: 'A', value: secret }] })],
  ['a flag', (secret: string) => ({ command: ['etcd', `--client-secret=${secret}`] })],
  ['a flag of two words', (secret: string) => ({ args: ['--password', secret] })],
  ['a script', (secret: string) => ({ command: ['sh', '-c', `login ${secret}`] })],
  ['the user of a URL', (secret: string) => ({ command: ['etcd', `--proxy=https://me:${secret}@proxy`] })],
  ['the query of a URL', (secret: string) => ({ command: ['etcd', `--url=https://host/?auth=${secret}`] })],
])('shows that a secret in %s has changed, but not its value', (_, containerWith) => {
  const text = diff(containerWith('hunter2'), containerWith('hunter3'))
  expect(text).toMatch(/^-.*<hidden 1>.*^\+.*<hidden 2>/ms)
  expect(text).not.toContain('hunter')
})

it.each(['--key-file=/etc/server.key', '--enable-bootstrap-token-auth=true', '--quota-backend-bytes=8589934592'])('shows %s', (word) => {
  expect(diff({ command: ['etcd'] }, { command: ['etcd', word] })).toContain(word)
})
