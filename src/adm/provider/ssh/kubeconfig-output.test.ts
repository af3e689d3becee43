import { join } from 'node:path'
import { expect, it } from 'vitest'
import { errorCodeOf, scratchDirectory } from '../../../base/testdata/scratch.js'
import { checkKubeconfigOutput } from './kubeconfig-output.js'

const hosts = {
  controlPlanes: [{ address: '192.0.2.11' }, { address: '2001:db8::11' }],
  config: 'controlPlaneEndpoint: "API.example.com:8443"\napiServer: {certSANs: [ lb.example.com:443, ]}\n',
}
const admin = 'kubernetes-admin'

it.each([
  [['https://192.0.2.11:6443'], [admin], true],
  [['https://[2001:db8::11]:6443'], [admin], true],
  [['https://api.example.com:8443'], [admin], true],
  [['https://lb.example.com:443'], [admin], true],
  [['https://api.example.com:6443'], [admin], false],
  [['https://192.0.2.1:6443'], [admin], false],
  [['https://192.0.2.11:6443', 'https://192.0.2.1:6443'], [admin], false],
  [['https://192.0.2.11:6443'], [admin, 'jane'], false],
  [['https://192.0.2.11:6443'], ['jane'], false],
  [[], [], false],
])('a kubeconfig for %j and %j is an earlier output: %s', (servers, names, isOutput) => {
  const clusters = servers.map((server) => ({ name: server, cluster: { server } }))
  const kubeconfig = JSON.stringify({ clusters, users: names.map((name) => ({ name, user: {} })) })
  const path = join(scratchDirectory({ kubeconfig }), 'kubeconfig')
  expect(errorCodeOf(() => checkKubeconfigOutput(path, hosts))).toBe(isOutput ? undefined : 'FileExists')
})
