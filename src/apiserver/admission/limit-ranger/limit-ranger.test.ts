import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../../api/object.js'
import { resources } from '../../../client/resources.js'
import { pod, podOf, rejection, setUp } from '../../testdata/admission.js'

describe('LimitRanger', () => {
  const range = (...limits: object[]) => ({ metadata: { name: 'lr', namespace: 'ns' }, spec: { limits } }) as KubeObject
  it('sets defaults and records them in an annotation', async () => {
    const { admit, access } = setUp()
    access.add(
      resources.limitRanges,
      range({ type: 'Container', default: { cpu: '500m', memory: '256Mi' }, defaultRequest: { cpu: '100m' } }),
    )
    const admitted = podOf(await admit({ object: pod() }))
    expect(admitted.spec?.containers[0]?.resources).toEqual({ requests: { cpu: '100m' }, limits: { cpu: '500m', memory: '256Mi' } })
    expect(admitted.metadata.annotations?.['kubernetes.io/limit-ranger']).toBe(
      'LimitRanger plugin set: cpu request for container c; cpu, memory limit for container c',
    )
  })

  it.each(['Container', 'Pod'])('checks only the resources of a %s that a resize changes', async (type) => {
    const { admit, access } = setUp()
    access.add(resources.limitRanges, range({ type, min: { cpu: '3' } }))
    const asking = (cpu: string, memory: string) =>
      pod({ containers: [{ name: 'c', image: 'i', resources: { requests: { cpu, memory } } }] })
    const resize = (object: KubeObject) => admit({ operation: 'UPDATE', subresource: 'resize', object, old: asking('1', '1Gi') })
    await resize(asking('1', '2Gi'))
    expect(await rejection(resize(asking('2', '1Gi')))).toContain('minimum cpu usage')
  })

  it('checks the request of an updated PVC only if it changes', async () => {
    const { admit, access } = setUp()
    access.add(resources.limitRanges, range({ type: 'PersistentVolumeClaim', max: { storage: '1Gi' } }))
    const claim = (storage: string) => ({ metadata: { name: 'c', namespace: 'ns' }, spec: { resources: { requests: { storage } } } })
    const update = (storage: string) =>
      admit({ operation: 'UPDATE', resource: resources.persistentVolumeClaims, object: claim(storage), old: claim('2Gi') })
    await update('2Gi')
    expect(await rejection(update('3Gi'))).toContain('maximum storage usage')
  })

  it.each([
    [
      { type: 'Container', max: { cpu: '1' } },
      { limits: { cpu: '2' }, requests: { cpu: '1' } },
      'maximum cpu usage per Container is 1, but limit is 2',
    ],
    [
      { type: 'Container', min: { cpu: '100m' } },
      { requests: { cpu: '10m' } },
      'minimum cpu usage per Container is 100m, but request is 10m',
    ],
    [{ type: 'Pod', max: { memory: '1Gi' } }, {}, 'maximum memory usage per Pod is 1Gi.  No limit is specified'],
    [
      { type: 'Container', maxLimitRequestRatio: { cpu: '2' } },
      { requests: { cpu: '100m' }, limits: { cpu: '300m' } },
      'ratio is 3.000000',
    ],
  ])('enforces %j against %j', async (limit, of, text) => {
    const { admit, access } = setUp()
    access.add(resources.limitRanges, range(limit))
    expect(await rejection(admit({ object: pod({ containers: [{ name: 'c', image: 'i', resources: of }] }) }))).toContain(text)
  })
})
