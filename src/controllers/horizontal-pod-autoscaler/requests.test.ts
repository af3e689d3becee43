import { describe, expect, it } from 'vitest'
import type { ExtraNodeAllocatableResource, Pod, PodSpec } from '../../api/types/core-v1.js'
import { requestOf } from './requests.js'

const container = (name: string, cpu?: string) => ({ name, ...(cpu ? { resources: { requests: { cpu } } } : {}) })
const podOf = (spec: PodSpec, extraNodeAllocatableResources: ExtraNodeAllocatableResource[] = []): Pod => ({
  metadata: { name: 'p' },
  spec,
  status: { extraNodeAllocatableResources },
})
const allocation = (containerName: string, request: string, limit: string) => ({
  containerName,
  requests: { cpu: request },
  limits: { cpu: limit },
})

describe('requestOf', () => {
  it('sums the containers and sidecars', () => {
    const initContainers = [container('init'), { ...container('sidecar', '50m'), restartPolicy: 'Always' as const }]
    expect(requestOf(podOf({ initContainers, containers: [container('a', '1')] }), 'cpu')).toBe(1050)
    expect(() => requestOf(podOf({ containers: [container('a')] }), 'cpu')).toThrow('missing request for cpu in container a of Pod p')
  })

  it('prefers a pod-level request of the resource, without the overhead', () => {
    const spec = { containers: [container('a', '1')], overhead: { cpu: '1' } }
    expect(requestOf(podOf({ ...spec, resources: { requests: { cpu: '3' } } }), 'cpu')).toBe(3000)
    expect(requestOf(podOf({ ...spec, resources: { requests: { cpu: '3' } } }), 'cpu', 'a')).toBe(1000)
    expect(requestOf(podOf({ ...spec, resources: { requests: { memory: '1Gi' } } }), 'cpu')).toBe(1000)
  })

  it('adds DRA allocations, and counts a shared one once', () => {
    const containers = [container('a', '1'), container('b')]
    const pod = podOf({ containers }, [
      allocation('', '4200m', '4200m'),
      allocation('a', '100m', '4100m'),
      allocation('b', '100m', '4100m'),
    ])
    expect(requestOf(pod, 'cpu')).toBe(5200)
    expect(requestOf(pod, 'cpu', 'b')).toBe(4100)
  })

  it('ignores a shared allocation that no running container can access', () => {
    expect(requestOf(podOf({ containers: [container('a', '1')] }, [allocation('', '4', '4')]), 'cpu')).toBe(1000)
  })
})
