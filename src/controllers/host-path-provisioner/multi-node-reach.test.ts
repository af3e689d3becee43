import { expect, it } from 'vitest'
import { standInAnnotation } from '../../api/stand-ins.js'
import type { Node } from '../../api/types/core-v1.js'
import { multiNodeReach } from './multi-node-reach.js'

const nodeWith = (runtime: string) => ({ metadata: {}, status: { nodeInfo: { containerRuntimeVersion: `${runtime}://1` } } }) as Node
const twoReal = ['containerd', 'containerd']

it.each([
  [{}, ['native', 'sim', 'sim'], 'allNodes'],
  [{}, ['native', 'containerd'], 'oneNode'],
  [{}, twoReal, 'unsupported'],
  [{ provisioner: 'k8s.io/minikube-hostpath' }, twoReal, 'oneNode'],
  [{ parameters: { path: '/mnt' } }, twoReal, 'oneNode'],
  [{ metadata: { annotations: { [standInAnnotation]: 'true' } } }, ['sim', 'sim'], 'oneNode'],
])('with the class fields %j and the runtimes %j, it is %s', (fields, runtimes, expected) => {
  expect(multiNodeReach({ metadata: {}, provisioner: 'kubernetes.io/host-path', ...fields }, runtimes.map(nodeWith))).toBe(expected)
})
