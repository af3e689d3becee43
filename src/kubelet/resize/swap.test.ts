import { expect, it } from 'vitest'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { usesSwap } from '../runtimes/cri/resources.js'
import { checkResizeSwap } from './swap.js'

function podWith(memory: string, others: Partial<Container> = {}): Pod {
  const resources = { requests: { memory }, limits: { memory: '1Gi' } }
  return { metadata: { name: 'web' }, spec: { containers: [{ name: 'app', resources, ...others }] } }
}

const restarting: Partial<Container> = { resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }] }
const swapBytes = 2 ** 30

it.each<[string, Pod, Pod, number, string | undefined]>([
  ['of a container with swap', podWith('100Mi'), podWith('200Mi'), swapBytes, 'Infeasible'],
  ['that gives a container swap', podWith('1Gi'), podWith('200Mi'), swapBytes, 'Infeasible'],
  ['that removes its swap', podWith('200Mi'), podWith('1Gi'), swapBytes, 'Infeasible'],
  ['with NoSwap', podWith('100Mi'), podWith('200Mi'), 0, undefined],
  ['that keeps the memory request', podWith('1Mi'), podWith('1024Ki'), swapBytes, undefined],
  ['that restarts the container', podWith('100Mi', restarting), podWith('200Mi', restarting), swapBytes, undefined],
])('checks a resize %s', (_, allocated, wanted, bytes, reason) => {
  const node = { memoryBytes: 2 ** 32, cgroupVersion: 2, swapBytes: bytes } as const
  expect(checkResizeSwap(wanted, allocated, (pod, container) => usesSwap(pod, container, node))?.reason).toBe(reason)
})
