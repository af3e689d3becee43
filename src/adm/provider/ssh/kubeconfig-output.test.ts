import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { readHostsFile } from './hosts-file.js'
import { checkKubeconfigOutput } from './kubeconfig-output.js'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-kubeconfig-output-'))
  return () => rmSync(dir, { recursive: true })
})

const hosts = readHostsFile(
  `apiVersion: quorate.dev/v1alpha1
kind: Hosts
controlPlanes: [{ name: cp-1, address: 192.0.2.11 }]
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
controlPlaneEndpoint: api.example.com:8443
`,
  'hosts.yaml',
)

function check(server: string, otherUsers: readonly string[] = []): void {
  const users = ['kubernetes-admin', ...otherUsers].map((name) => ({ name, user: {} }))
  writeFileSync(join(dir, 'kubeconfig'), JSON.stringify({ clusters: [{ name: 'kubernetes', cluster: { server } }], users }))
  checkKubeconfigOutput(join(dir, 'kubeconfig'), hosts)
}

it.each(['https://192.0.2.11:6443', 'https://api.example.com:8443'])('accepts an earlier output for %s', (server) => {
  expect(() => check(server)).not.toThrow()
})

it("rejects another cluster's file, and one with additional credentials", () => {
  expect(() => check('https://192.0.2.1:6443')).toThrow('did not write')
  expect(() => check('https://192.0.2.11:6443', ['jane'])).toThrow('did not write')
})
