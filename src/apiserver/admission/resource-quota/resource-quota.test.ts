import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../../api/object.js'
import { resources } from '../../../client/resources.js'
import { pod, rejection, setUp } from '../../testdata/admission.js'
import { FakeAccess } from '../../testdata/fake-access.js'

describe('ResourceQuota', () => {
  const quota = (
    hard: object,
    used: object | undefined = hard && Object.fromEntries(Object.keys(hard).map((name) => [name, '0'])),
    spec: object = {},
  ) =>
    ({
      metadata: { name: 'q', namespace: 'ns' },
      spec: { hard, ...spec },
      status: { hard, ...(used ? { used } : {}) },
    }) as unknown as KubeObject
  const usedOf = (access: FakeAccess) =>
    (access.lister(resources.resourceQuotas).get('ns/q') as unknown as { status: { used: object } }).status.used

  it('charges new objects and rejects those that exceed the quota, even for concurrent requests', async () => {
    const { admit, access } = setUp()
    access.add(resources.resourceQuotas, quota({ pods: '3', 'requests.cpu': '2' }))
    const ask = () => admit({ object: pod({ containers: [{ name: 'c', image: 'i', resources: { requests: { cpu: '500m' } } }] }) })
    const outcomes = await Promise.allSettled([ask(), ask(), ask(), ask(), ask()])
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(3)
    expect(usedOf(access)).toEqual({ pods: '3', 'requests.cpu': '1500m' })
    expect(await rejection(ask())).toBe('403 pods "p" is forbidden: exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3')
  })

  it('charges no quota if one is exceeded, and charges devices by class', async () => {
    const { admit, access } = setUp()
    const devices = 'gpu.deviceclass.resource.k8s.io/devices'
    const name = 'count/resourceclaims.resource.k8s.io'
    access.add(resources.resourceQuotas, quota({ [name]: '5' }))
    access.add(resources.resourceQuotas, { ...quota({ [devices]: '3' }), metadata: { name: 'z', namespace: 'ns' } } as KubeObject)
    const claim = (count: number) => ({
      metadata: { name: 'c' },
      spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', allocationMode: 'ExactCount', count } }] } },
    })
    const ask = (count: number) => admit({ resource: resources.resourceClaims, object: claim(count) })
    expect(await rejection(ask(4))).toMatch(/exceeded quota: z/)
    expect(usedOf(access)).toEqual({ [name]: '0' })
    await ask(3)
    expect(usedOf(access)).toEqual({ [name]: '1' })
  })

  it('requires of the containers each resource that the pod itself does not specify', async () => {
    const { admit, access } = setUp()
    access.add(resources.resourceQuotas, quota({ cpu: '3', 'limits.memory': '1Gi' }))
    const requests = { cpu: '1' }
    expect(await rejection(admit({ object: pod({ resources: { requests } }) }))).toMatch(/must specify limits.memory for: c$/)
    await admit({ object: pod({ resources: { requests, limits: { memory: '1Gi' } } }) })
  })

  it('charges nothing on dry run', async () => {
    const { admit, access } = setUp()
    access.add(resources.resourceQuotas, quota({ pods: '1' }))
    await admit({ object: pod(), dryRun: true })
    expect(usedOf(access)).toEqual({ pods: '0' })
  })

  it('rejects requests while usage is unknown, and pods that omit a constrained resource', async () => {
    const { admit, access } = setUp()
    access.add(resources.resourceQuotas, quota({ pods: '5' }, undefined))
    const unknown = { ...quota({ pods: '5' }), status: { hard: { pods: '5' } } } as KubeObject
    access.add(resources.resourceQuotas, unknown)
    expect(await rejection(admit({ object: pod() }))).toMatch(/status unknown for quota: q, resources: pods$/)
    access.add(resources.resourceQuotas, quota({ 'limits.cpu': '1' }))
    expect(await rejection(admit({ object: pod() }))).toMatch(/failed quota: q: must specify limits.cpu for: c$/)
    await admit({ object: pod({ resources: { limits: { cpu: '1' } } }) })
    // This also applies to a Service that uses no node ports.
    access.add(resources.resourceQuotas, { ...quota({}), status: { hard: { 'services.nodeports': '1' } } } as KubeObject)
    expect(await rejection(admit({ resource: resources.services, object: { metadata: { name: 's' }, spec: {} } }))).toMatch(
      /status unknown/,
    )
  })

  it('counts only pods in its scopes, and only the increase in an update', async () => {
    const { admit, access } = setUp()
    access.add(resources.resourceQuotas, quota({ pods: '0' }, { pods: '0' }, { scopes: ['NotBestEffort'] }))
    await admit({ object: pod() })
    access.add(resources.resourceQuotas, quota({ pods: '0' }, { pods: '0' }, { scopes: ['Terminating'] }))
    const toEnd = { operation: 'UPDATE', object: pod({ activeDeadlineSeconds: 5 }), old: pod() } as const
    expect(await rejection(admit(toEnd))).toMatch(/exceeded quota/)
    access.add(resources.resourceQuotas, quota({ 'services.nodeports': '2', services: '5' }))
    const service = (type: string, ports: number) => ({
      metadata: { name: 's' },
      spec: { type, ports: Array.from({ length: ports }, (_, i) => ({ port: i + 1 })) },
    })
    await admit({ operation: 'UPDATE', resource: resources.services, object: service('NodePort', 2), old: service('ClusterIP', 2) })
    expect(usedOf(access)).toEqual({ 'services.nodeports': '2', services: '0' })
    expect(
      await rejection(
        admit({ operation: 'UPDATE', resource: resources.services, object: service('NodePort', 3), old: service('NodePort', 2) }),
      ),
    ).toMatch(/requested: services.nodeports=1, used: services.nodeports=2/)
  })
})
