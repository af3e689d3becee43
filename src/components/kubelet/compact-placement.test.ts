import { expect, it } from 'vitest'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { runAsAnnotation } from '../../api/well-known.js'
import { silentLogger } from '../../base/logger.js'
import { placeOnCompactNode } from './compact-placement.js'

const ofRoot = { uid: 0, mode: 0o100644 }
const volumes = [
  { name: 'host', hostPath: { path: '/etc/audit/' } },
  { name: 'empty', emptyDir: {} },
]

it.each<[string, typeof ofRoot, Partial<Container>, string | undefined]>([
  ['a host path in its place', ofRoot, { volumeMounts: [{ name: 'host', mountPath: '/etc/audit' }] }, undefined],
  ["another user's manifest", { ...ofRoot, uid: 1000 }, {}, 'container'],
  ['a manifest that its group can write', { uid: 0, mode: 0o100660 }, {}, 'container'],
  ['a manifest that every user can write', { uid: 0, mode: 0o100602 }, {}, 'container'],
  ['a host path in another place', ofRoot, { volumeMounts: [{ name: 'host', mountPath: '/audit' }] }, 'container'],
  ['a subPath', ofRoot, { volumeMounts: [{ name: 'host', mountPath: '/etc/audit', subPath: 'new' }] }, 'container'],
  ['an emptyDir', ofRoot, { volumeMounts: [{ name: 'empty', mountPath: '/tmp' }] }, 'container'],
  ['environment variables', ofRoot, { env: [{ name: 'A', value: 'b' }] }, 'container'],
])('places a component with %s', (_, manifest, fields, runAs) => {
  const pod: Pod = { metadata: {}, spec: { volumes, containers: [{ name: 'main', image: 'quorate/kube-apiserver:v1', ...fields }] } }
  expect(placeOnCompactNode(pod, manifest, silentLogger).metadata.annotations?.[runAsAnnotation]).toBe(runAs)
})
