import { expect, test } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { defaultCluster } from '../config/defaults.js'
import { nodeFiles } from '../machine/node-files.js'
import { manifestDiff, wantedManifests } from './manifests.js'

test('a manifest diff has the format of diff -u', () => {
  const change = { path: '/etcd.yaml', before: 'a\nb\nc\nd\nold\n', after: 'a\nb\nc\nd\nnew\n' }
  expect(manifestDiff(change)).toBe('--- /etcd.yaml\n+++ new manifest\n@@ -2,4 +2,4 @@\n b\n c\n d\n-old\n+new\n')
  expect(manifestDiff({ ...change, after: change.before })).toBe('')
})

test('an upgrade allows privileged containers, even if the old manifest relied on a default', () => {
  const files = nodeFiles(scratchDirectory({ 'etc/kubernetes/manifests/kube-apiserver.yaml': 'kind: Pod' }))
  const endpoint = { advertiseAddress: '192.0.2.1', bindPort: 6443 }
  const owner = { cluster: defaultCluster({}), nodeName: 'cp-1', endpoint, startTimeout: '4m0s' }

  const change = wantedManifests({ owner, files, patch: (_, pod) => pod }).find(({ path }) => path.endsWith('/kube-apiserver.yaml'))

  expect(change).toMatchObject({ before: 'kind: Pod', after: expect.stringContaining('--allow-privileged=true') })
})
