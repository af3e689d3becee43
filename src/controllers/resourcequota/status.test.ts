import { describe, expect, it } from 'vitest'
import { countedBy, resourcesOf } from '../../api/resource-usage/counted.js'
import type { Pod, ResourceQuota } from '../../api/types/core-v1.js'
import type { DeviceClass, ResourceClaim } from '../../api/types/resource-v1.js'
import { quotaStatus } from './status.js'

const quota = (hard: Record<string, string>, more: Partial<ResourceQuota> = {}): ResourceQuota => ({
  metadata: { name: 'q' },
  spec: { hard },
  ...more,
})
const pod = (cpu: string, phase: 'Running' | 'Succeeded' = 'Running', more: Partial<Pod['spec']> = {}): Pod => ({
  metadata: { name: 'p' },
  spec: { containers: [{ name: 'c', image: 'i', resources: { requests: { cpu } } }], ...more },
  status: { phase },
})
const pods = (...objects: Pod[]) => [{ group: '', resource: 'pods', objects }]

describe('the resources that a quota counts', () => {
  it.each([
    ['pods', 'pods', ''],
    ['count/pods', 'pods', ''],
    ['count/deployments.apps', 'deployments', 'apps'],
    ['count/things.example.com', 'things', 'example.com'],
    ['requests.cpu', 'pods', ''],
    ['memory', 'pods', ''],
    ['limits.ephemeral-storage', 'pods', ''],
    ['requests.nvidia.com/gpu', 'pods', ''],
    ['hugepages-2Mi', 'pods', ''],
    ['services.loadbalancers', 'services', ''],
    ['requests.storage', 'persistentvolumeclaims', ''],
    ['gold.storageclass.storage.k8s.io/persistentvolumeclaims', 'persistentvolumeclaims', ''],
    ['gpu.deviceclass.resource.k8s.io/devices', 'resourceclaims', 'resource.k8s.io'],
  ])('%s: %s of "%s"', (name, resource, group) => {
    expect(countedBy(name)).toEqual({ group, resource })
  })

  it('ignores unknown names, and lists each resource once', () => {
    for (const name of ['limits.nvidia.com/gpu', 'nonsense', 'services.others', 'x.storageclass.storage.k8s.io/more'])
      expect(countedBy(name)).toBeUndefined()
    expect(resourcesOf(['pods', 'requests.cpu', 'secrets', 'nonsense'])).toHaveLength(2)
  })
})

describe("a quota's status", () => {
  it('reports usage for each limit, including zero', () => {
    expect(quotaStatus(quota({ pods: '4', 'requests.cpu': '2' }), pods(), 0)).toEqual({
      hard: { pods: '4', 'requests.cpu': '2' },
      used: { pods: '0', 'requests.cpu': '0' },
    })
  })

  it('sums running pods, and includes finished pods only in the object count', () => {
    const status = quotaStatus(
      quota({ pods: '4', 'count/pods': '9', 'requests.cpu': '2' }),
      pods(pod('250m'), pod('250m'), pod('1', 'Succeeded')),
      0,
    )
    expect(status?.used).toEqual({ pods: '2', 'count/pods': '3', 'requests.cpu': '500m' })
  })

  it('counts only pods in its scopes', () => {
    const scoped = quota({ pods: '4' }, { spec: { hard: { pods: '4' }, scopes: ['Terminating'] } })
    expect(quotaStatus(scoped, pods(pod('1'), pod('1', 'Running', { activeDeadlineSeconds: 5 })), 0)?.used).toEqual({ pods: '1' })
  })

  it('omits usage for resources that are not served or no longer limited', () => {
    const old = { hard: { pods: '4', secrets: '1' }, used: { pods: '0', secrets: '1' } }
    expect(quotaStatus(quota({ pods: '4', 'count/things.example.com': '1' }, { status: old }), pods(), 0)).toEqual({
      hard: { pods: '4', 'count/things.example.com': '1' },
      used: { pods: '0' },
    })
  })

  it('is not updated if the quantities differ only in format', () => {
    const status = { hard: { 'requests.cpu': '1000m' }, used: { 'requests.cpu': '0.5' } }
    expect(quotaStatus(quota({ 'requests.cpu': '1' }, { status }), pods(pod('500m')), 0)).toBeUndefined()
  })
})

describe('devices that stand for extended resources (KEP-5004)', () => {
  const gpu = 'requests.example.com/gpu'
  const implied = 'requests.deviceclass.resource.kubernetes.io/gpu'
  const deviceClass: DeviceClass = { metadata: { name: 'gpu' }, spec: { extendedResourceName: 'example.com/gpu' } }
  const consumer = { ...pod('1'), metadata: { name: 'p', namespace: 'default', uid: 'u' } }
  consumer.spec = { containers: [{ name: 'c', image: 'i', resources: { requests: { 'example.com/gpu': '2' } } }] }
  const claim = (name: string, extended: boolean): ResourceClaim => ({
    metadata: {
      name,
      namespace: 'default',
      ...(extended ? { annotations: { 'resource.kubernetes.io/extended-resource-claim': 'true' } } : {}),
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid: 'u', controller: true }],
    },
    spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', count: 2 } }] } },
  })
  const used = (...claims: ResourceClaim[]) => {
    const around = { deviceClass: () => deviceClass, pod: () => consumer, claims: () => claims }
    const counted = [...pods(consumer), { group: 'resource.k8s.io', resource: 'resourceclaims', objects: claims }]
    return quotaStatus(quota({ [gpu]: '9', [implied]: '9' }), counted, 0, around)?.used
  }

  it('are counted once for a pod and the claim made for it', () => {
    expect(used(claim('made', true))).toEqual({ [gpu]: '2', [implied]: '2' })
  })

  it('are counted in addition to the pod for other claims, regardless of their annotations', () => {
    expect(used(claim('own', false))).toEqual({ [gpu]: '4', [implied]: '2' })
    expect(used(claim('made', true), claim('pretends', true))).toEqual({ [gpu]: '4', [implied]: '4' })
  })
})
