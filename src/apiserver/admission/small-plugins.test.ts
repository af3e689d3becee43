import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import { resources } from '../../client/resources.js'
import { pod, podOf, rejection, setUp } from '../testdata/admission.js'

describe('the storage, node, namespace and priority plugins', () => {
  it('set defaults on PVCs and Nodes', async () => {
    const { admit, access } = setUp()
    const mark = (name: string) => ({ metadata: { name, annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } } })
    access.add(resources.storageClasses, mark('b'), mark('a'))
    const claim = await admit({ resource: resources.persistentVolumeClaims, object: { metadata: { name: 'c' }, spec: {} } })
    expect(claim).toMatchObject({ metadata: { finalizers: ['kubernetes.io/pvc-protection'] }, spec: { storageClassName: 'a' } })
    const none = await admit({
      resource: resources.persistentVolumeClaims,
      object: { metadata: { name: 'c' }, spec: { storageClassName: '' } },
    })
    expect(none).toMatchObject({ spec: { storageClassName: '' } })
    const node = await admit({ resource: resources.nodes, object: { metadata: { name: 'n' } } })
    expect(node).toMatchObject({ spec: { taints: [{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }] } })
  })

  it('let a PVC expand only if its StorageClass allows it', async () => {
    const { admit, access } = setUp()
    const claim = (size: string, phase = 'Bound') => ({
      metadata: { name: 'c' },
      spec: { storageClassName: 'fast', resources: { requests: { storage: size } } },
      status: { phase },
    })
    const grow = (old: object) => admit({ operation: 'UPDATE', resource: resources.persistentVolumeClaims, object: claim('2Gi'), old })
    expect(await rejection(grow(claim('1Gi', 'Pending')))).toMatch(/Only bound/)
    expect(await rejection(grow(claim('1Gi')))).toMatch(/only dynamically provisioned/)
    access.add(resources.storageClasses, { metadata: { name: 'fast' }, allowVolumeExpansion: true } as KubeObject)
    await grow(claim('1Gi'))
    const classless = { ...claim('1Gi'), spec: { resources: claim('1Gi').spec.resources } }
    expect(await rejection(grow(classless))).toMatch(/only dynamically provisioned/)
  })

  it('check the namespace label only when a ResourceClaim first gets admin access', async () => {
    const { admit } = setUp()
    const object = { metadata: { name: 'c' }, status: { allocation: { devices: { results: [{ adminAccess: true }] } } } }
    const update = (old: object) => admit({ operation: 'UPDATE', resource: resources.resourceClaims, subresource: 'status', object, old })
    expect(await rejection(update({ metadata: { name: 'c' } }))).toMatch(/^422 .*admin-access/)
    await update(object)
  })

  it('protect the system namespaces from deletion', async () => {
    const { admit } = setUp()
    expect(await rejection(admit({ operation: 'DELETE', resource: resources.namespaces, name: 'kube-system' }))).toBe(
      '403 namespaces "kube-system" is forbidden: this namespace may not be deleted',
    )
  })

  it('let one PriorityClass be the default', async () => {
    const { admit, access } = setUp()
    access.add(resources.priorityClasses, { metadata: { name: 'one' }, value: 42, globalDefault: true } as KubeObject)
    expect(podOf(await admit({ object: pod() })).spec).toMatchObject({ priority: 42, priorityClassName: 'one' })
    expect(
      await rejection(admit({ resource: resources.priorityClasses, object: { metadata: { name: 'two' }, value: 1, globalDefault: true } })),
    ).toMatch(/PriorityClass one is already marked as default/)
  })
})
