import { describe, expect, it } from 'vitest'
import type { PodSpec } from '../types/core-v1.js'
import { holdsEmptied } from '../codec/emptied.js'
import { complete } from '../validation/testdata/validate.js'
import { defaultPodResources } from './pod-resources.js'

describe('defaults', () => {
  it('are the same for volume sources in pods and in PersistentVolumes', () => {
    const iscsi = { targetPortal: '192.0.2.1', iqn: 'iqn.2001-04.com.example:disk', lun: 0 }
    const rbd = { monitors: ['a'], image: 'i' }
    const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'] }
    const volume = complete('/persistentvolumes', { metadata: { name: 'a' }, spec: { ...spec, iscsi, rbd } })
    const pod = complete('/pods', { metadata: { name: 'a' }, spec: { containers: [], volumes: [{ name: 'v', iscsi, rbd }] } })
    const expected = {
      iscsi: { ...iscsi, iscsiInterface: 'default' },
      rbd: { ...rbd, pool: 'rbd', user: 'admin', keyring: '/etc/ceph/keyring' },
    }
    expect(volume['spec']).toMatchObject(expected)
    expect(pod['spec']).toMatchObject({ volumes: [expected] })
  })

  it('copy a container port to the host port on the host network, unless it is 0', () => {
    const containers = [{ name: 'c', ports: [{ containerPort: 80 }, { containerPort: 0 }] }]
    const pod = complete('/pods', { metadata: { name: 'a' }, spec: { hostNetwork: true, containers } })
    expect(pod).toHaveProperty('spec.containers.0.ports.0.hostPort', 80)
    expect(pod).not.toHaveProperty('spec.containers.0.ports.1.hostPort')
  })

  it('set both rollingUpdate fields of a DaemonSet or neither', () => {
    const update = (updateStrategy: object) => complete('apps/daemonsets', { metadata: { name: 'a' }, spec: { updateStrategy } })['spec']
    expect(update({ type: 'OnDelete', rollingUpdate: {} })).toMatchObject({
      updateStrategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 0 } },
    })
    expect(update({ type: 'OnDelete' })).not.toHaveProperty('updateStrategy.rollingUpdate')
  })

  it("set a StatefulSet's partition if it has rollingUpdate or no strategy type", () => {
    const update = (updateStrategy?: object) =>
      (complete('apps/statefulsets', { metadata: { name: 'a' }, spec: { updateStrategy } })['spec'] as { updateStrategy: object })
        .updateStrategy
    expect(update()).toEqual({ type: 'RollingUpdate', rollingUpdate: { partition: 0, maxUnavailable: 1 } })
    expect(update({ rollingUpdate: {} })).toEqual({ type: 'RollingUpdate', rollingUpdate: { partition: 0, maxUnavailable: 1 } })
    expect(update({ type: 'RollingUpdate' })).toEqual({ type: 'RollingUpdate' })
  })

  it('do not round the overhead of a RuntimeClass', () => {
    const overhead = { podFixed: { cpu: '100u' } }
    expect(complete('node.k8s.io/runtimeclasses', { metadata: { name: 'a' }, handler: 'h', overhead })).toMatchObject({ overhead })
  })

  it('set the operator of requested and allocated device tolerations', () => {
    const tolerations = [{ key: 'a' }]
    const claim = {
      metadata: { name: 'a' },
      spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'c', tolerations } }] } },
      status: { allocation: { devices: { results: [{ request: 'r', driver: 'd', pool: 'p', device: 'd', tolerations }] } } },
    }
    const defaulted = [{ key: 'a', operator: 'Equal' }]
    expect(complete('resource.k8s.io/resourceclaims', claim)).toMatchObject({
      spec: { devices: { requests: [{ exactly: { tolerations: defaulted } }] } },
      status: { allocation: { devices: { results: [{ tolerations: defaulted }] } } },
    })
  })

  it('overwrite the kind and apiVersion of volumeClaimTemplates', () => {
    const spec = { volumeClaimTemplates: [{ kind: 'Disk', apiVersion: 'v7', metadata: { name: 'c' } }] }
    expect(complete('apps/statefulsets', { metadata: { name: 'a' }, spec })['spec']).toMatchObject({
      volumeClaimTemplates: [{ kind: 'PersistentVolumeClaim', apiVersion: 'v1' }],
    })
  })

  it('copy serviceAccountName to serviceAccount', () => {
    const pod = complete('/pods', { metadata: { name: 'a' }, spec: { containers: [], serviceAccountName: 'new', serviceAccount: 'old' } })
    expect(pod['spec']).toMatchObject({ serviceAccountName: 'new', serviceAccount: 'new' })
  })

  it('set externalTrafficPolicy only on externally reachable Services', () => {
    const policy = (type: string) =>
      complete('/services', { metadata: { name: 'a' }, spec: { type, externalName: 'e', externalIPs: ['192.0.2.1'] } })['spec']
    expect(policy('ClusterIP')).toMatchObject({ externalTrafficPolicy: 'Cluster' })
    expect(policy('ExternalName')).not.toHaveProperty('externalTrafficPolicy')
  })

  it("derive pod-level resources from the container totals, or else from the pod's limits", () => {
    const limits = { 'hugepages-2Mi': '2Mi', memory: '1Gi' }
    const containers = ['a', 'b'].map((name) => ({ name, resources: { limits, requests: limits } }))
    const resources = (own: object) => {
      const spec: PodSpec = { containers, resources: own }
      defaultPodResources(spec)
      return spec.resources
    }
    expect(resources({ limits: { cpu: '2' } })).toEqual({
      limits: { cpu: '2', memory: '2Gi', 'hugepages-2Mi': '4Mi' },
      requests: { cpu: '2', memory: '2Gi', 'hugepages-2Mi': '4Mi' },
    })
    expect(resources({ requests: { cpu: '2', 'hugepages-2Mi': '4Mi' } })).toEqual({
      limits: { memory: '2Gi', 'hugepages-2Mi': '4Mi' },
      requests: { cpu: '2', memory: '2Gi', 'hugepages-2Mi': '4Mi' },
    })
    expect(resources({})).toEqual({})
  })

  it('remove the v1 round-trip annotations from a v2 autoscaler', () => {
    const annotations = { 'autoscaling.alpha.kubernetes.io/metrics': '[]' }
    expect(complete('autoscaling/horizontalpodautoscalers', { metadata: { name: 'a', annotations } }).metadata).toEqual({ name: 'a' })
  })
})

it.each([
  ['a later version', [{}, { additionalPrinterColumns: [] }], false],
  ['the first version', [{ additionalPrinterColumns: [] }, {}], true],
  ['a version that differs from another', [{ additionalPrinterColumns: [{ name: 'a' }] }, { additionalPrinterColumns: [] }], true],
])('whether empty columns of a CRD count as a change in %s', (_, versions, counts) => {
  const definition = complete('apiextensions.k8s.io/customresourcedefinitions', { metadata: { name: 'a' }, spec: { versions } })
  expect(holdsEmptied(definition.spec)).toBe(counts)
})
