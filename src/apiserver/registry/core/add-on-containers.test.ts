import { expect, test } from 'vitest'
import type { Container } from '../../../api/types/core-v1.js'
import { runsOnlyAddOn } from './add-on-containers.js'

const volumes = [
  { name: 'modules', hostPath: { path: '/lib/modules' } },
  { name: 'files', configMap: { name: 'files' } },
]
const isExempt = (changes: Partial<Container>): boolean =>
  runsOnlyAddOn({ name: 'main', image: 'quorate/network:v1', command: ['network', '--mtu=0'], ...changes }, { containers: [], volumes })
const mount = (name: string, mountPath: string, more = {}): Partial<Container> => ({ volumeMounts: [{ name, mountPath, ...more }] })
const exec = { exec: { command: ['sh'] } }

test.each<Partial<Container>>([
  { command: undefined },
  { image: 'quorate/kube-proxy:v1', command: ['/usr/local/bin/kube-proxy'] },
  { env: [{ name: 'NODE_NAME' }, { name: 'no_proxy' }] },
  { livenessProbe: { httpGet: { port: 1 } } },
  mount('modules', '/lib/modules'),
  mount('files', '/etc/cni/net.d'),
  mount('files', '/var/run/secrets/kubernetes.io/serviceaccount'),
])('the add-on is recognized with %j', (changes) => {
  expect(isExempt(changes)).toBe(true)
})

test.each<Partial<Container>>([
  { image: 'example.com/quorate/network:v1' },
  { command: ['sh', '-c', 'id'] },
  { command: ['/var/lib/files/network'] },
  { env: [{ name: 'NODE_OPTIONS' }] },
  { envFrom: [{ configMapRef: { name: 'files' } }] },
  { startupProbe: exec },
  { livenessProbe: exec },
  { readinessProbe: exec },
  { lifecycle: { postStart: exec } },
  { lifecycle: { preStop: exec } },
  mount('files', '/usr/sbin'),
  mount('files', '/var/lib/../../usr/sbin'),
  mount('files', '/lib/modules'),
  mount('modules', '/lib/modules', { subPath: 'a' }),
  mount('modules', '/lib/modules', { subPathExpr: 'a' }),
])('a container with %j can run other code', (changes) => {
  expect(isExempt(changes)).toBe(false)
})
