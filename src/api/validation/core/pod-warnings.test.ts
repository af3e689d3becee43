import { expect, it } from 'vitest'
import type { Pod } from '../../types/core-v1.js'
import { complete } from '../testdata/validate.js'
import { podWarnings } from './pod-warnings.js'

const warningsOf = (spec: object, metadata: object = { name: 'p' }) =>
  podWarnings(complete('/pods', { metadata, spec: { containers: [{ name: 'c', image: 'i' }], ...spec } }) as Pod)

it("warns if a pod's name is not a DNS label", () => {
  expect(warningsOf({}, { name: 'a.b' })).toEqual([
    "metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; a DNS label is recommended: [must not contain dots]",
  ])
})

it('warns about overlapping paths and names their sources', () => {
  const sources = [{ secret: { name: 's', items: [{ key: 'k', path: 'a' }] } }, { serviceAccountToken: { path: 'a/b' } }]
  expect(warningsOf({ volumes: [{ name: 'v', projected: { sources } }] })).toEqual([
    'volume "v" (Projected): overlapping paths: "a/b" (ServiceAccountToken) with "a" (Secret "s")',
  ])
  const items = ['x', 'x/'].map((path) => ({ key: 'k', path }))
  expect(warningsOf({ volumes: [{ name: 'v', configMap: { name: 'm', items } }] })).toEqual([
    'volume "v" (ConfigMap "m"): overlapping paths: "x" with "x"',
  ])
})

it('warns about a port name that two containers use', () => {
  const containers = ['a', 'b'].map((name, i) => ({ name, image: 'i', ports: [{ name: 'http', containerPort: 80 + i }] }))
  expect(warningsOf({ containers })).toEqual([
    'spec.containers[1].ports[0]: duplicate port name "http" with spec.containers[0].ports[0], services and probes that select ports by name will use spec.containers[0].ports[0]',
  ])
})

it('warns about deprecated node labels and names their replacements', () => {
  expect(warningsOf({ nodeSelector: { 'beta.kubernetes.io/os': 'linux' } })).toEqual([
    'spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead',
  ])
})

it('warns about overlapping paths of a pod certificate', () => {
  const sources = [{ podCertificate: { certificateChainPath: 'a', keyPath: 'a/b' } }]
  expect(warningsOf({ volumes: [{ name: 'v', projected: { sources } }] })).toEqual([
    'volume "v" (Projected): overlapping paths: "a/b" (PodCertificate key) with "a" (PodCertificate chain)',
  ])
})
