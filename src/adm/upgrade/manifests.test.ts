import { expect, test } from 'vitest'
import { manifestDiff } from './manifests.js'

test('a manifest diff has the format of diff -u', () => {
  const change = { path: '/etcd.yaml', before: 'a\nb\nc\nd\nold\n', after: 'a\nb\nc\nd\nnew\n' }
  expect(manifestDiff(change)).toBe('--- /etcd.yaml\n+++ new manifest\n@@ -2,4 +2,4 @@\n b\n c\n d\n-old\n+new\n')
  expect(manifestDiff({ ...change, after: change.before })).toBe('')
})
