import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const volume = (source: object) => ({
  metadata: { name: 'a', annotations: { 'volume.beta.kubernetes.io/mount-options': 'hard' } },
  spec: { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], ...source },
})

describe('persistent volumes', () => {
  testValidation('/persistentvolumes', [
    ['NFS allows the mount-options annotation', volume({ nfs: { server: 'a', path: '/x' } })],
    [
      'hostPath forbids the mount-options annotation',
      volume({ hostPath: { path: '/x' } }),
      'Forbidden metadata.annotations.volume.beta.kubernetes.io/mount-options',
    ],
  ])
})
