import { describe, expect, it } from 'vitest'
import type { Pod, PodSpec } from '../../api/types/core-v1.js'
import { requestOf } from './requests.js'

const container = (name: string, cpu?: string) => ({ name, ...(cpu ? { resources: { requests: { cpu } } } : {}) })
const podOf = (spec: PodSpec): Pod => ({ metadata: { name: 'p' }, spec })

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
})
