import { describe, expect, it } from 'vitest'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import type { DeviceClass } from '../../../api/types/resource-v1.js'
import { PodInfo } from '../../cache/pod-info.js'
import { node } from '../../testdata/scheduler.js'
import { extendedClaims } from './extended-claim.js'

const gpu = 'example.com/gpu'
const container = (name: string, requests: Record<string, string>, more: Partial<Container> = {}): Container => ({
  name,
  image: 'i',
  resources: { requests },
  ...more,
})
const classOf = (resource: string): DeviceClass | undefined =>
  resource.startsWith('example.com/') ? { metadata: { name: resource.slice('example.com/'.length) }, spec: {} } : undefined

function claimOn(allocatable: Record<string, string>, spec: NonNullable<Pod['spec']>) {
  const pod = new PodInfo({ metadata: { name: 'p', namespace: 'default', uid: 'u' }, spec })
  const found = extendedClaims(pod, classOf, 'claim')?.(node('n', { allocatable }))
  if (!found || found === 'lacking') return found
  return {
    requests: found.claim.spec.devices?.requests?.map(({ name, exactly }) => `${name}: ${exactly?.count} ${exactly?.deviceClassName}`),
    mappings: found.mappings.map(({ containerName, requestName }) => `${containerName} ${requestName}`),
  }
}

describe('the claim for extended resources (KEP-5004)', () => {
  it('has a request for each container and resource, named after their indexes', () => {
    const containers = [
      container('a', { cpu: '1', [gpu]: '2', 'example.com/fpga': '1' }),
      container('b', {}),
      container('c', { [gpu]: '1' }),
    ]
    expect(claimOn({}, { containers })).toEqual({
      requests: ['container-0-request-1: 1 fpga', 'container-0-request-2: 2 gpu', 'container-2-request-0: 1 gpu'],
      mappings: ['a container-0-request-1', 'a container-0-request-2', 'c container-2-request-0'],
    })
  })

  it('lets init containers reuse the devices of later containers and share any extra ones', () => {
    const initContainers = [
      container('first', { [gpu]: '3' }),
      container('sidecar', { [gpu]: '1' }, { restartPolicy: 'Always' }),
      container('large', { [gpu]: '4' }),
    ]
    expect(claimOn({}, { initContainers, containers: [container('main', { [gpu]: '1' })] })).toEqual({
      requests: ['container-1-request-0: 1 gpu', 'container-2-request-0: 3 gpu', 'container-3-request-0: 1 gpu'],
      mappings: [
        'sidecar container-1-request-0',
        'main container-3-request-0',
        'first container-1-request-0',
        'first container-3-request-0',
        'first container-2-request-0',
        'large container-3-request-0',
        'large container-2-request-0',
      ],
    })
  })

  it('covers only resources that are not in the allocatable of the node', () => {
    const containers = [container('a', { [gpu]: '1', 'example.com/fpga': '1' })]
    expect(claimOn({ [gpu]: '1', 'example.com/fpga': '0' }, { containers })).toMatchObject({ requests: ['container-0-request-0: 1 fpga'] })
    expect(claimOn({ [gpu]: '1', 'example.com/fpga': '1' }, { containers })).toBeUndefined()
    expect(claimOn({}, { containers: [container('a', { [gpu]: '1', 'other.test/x': '1' })] })).toBe('lacking')
  })
})
