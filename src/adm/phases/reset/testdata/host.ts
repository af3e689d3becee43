/** Builds the files of a host in a temporary directory. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { realClock } from '../../../../base/real-clock.js'
import { nodeFiles } from '../../../machine/node-files.js'
import type { ResetHost } from '../fate.js'

export const stackedNode = {
  '/etc/kubernetes/manifests/etcd.yaml': '- --data-dir=/var/lib/etcd',
  '/etc/kubernetes/manifests/kube-apiserver.yaml': '- --encryption-provider-config=/var/lib/kubelet/encryption.yaml',
  '/etc/kubernetes/pki/ca.key': 'key',
  '/etc/kubernetes/pki/sa.key': 'service account key',
  '/etc/kubernetes/pki/etcd/ca.key': 'etcd key',
  '/etc/kubernetes/pki/etcd/peer.crt': 'certificate',
  '/var/lib/kubelet/encryption.yaml': 'secret',
  '/var/lib/etcd/member/snap/db': 'data',
}

/** The host's clock stands at the start of 1970. */
export function hostWith(contents: Readonly<Record<string, string>>): ResetHost {
  const root = mkdtempSync(join(tmpdir(), 'quorate-reset-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const files = nodeFiles(root)
  for (const [path, text] of Object.entries(contents)) files.write(path, text, 0o644)
  return { files, clock: { ...realClock(), now: () => 0 }, reset: { certificatesDir: '/etc/kubernetes/pki' } }
}
