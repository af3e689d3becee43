import { describe, expect, it } from 'vitest'
import { StatusError } from '../../api/status.js'
import type { Node, NodeStatus } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { pod, rejection, setUp } from '../testdata/admission.js'

describe('a scheduled pod', () => {
  const node = (status: NodeStatus): Node => ({
    metadata: { name: 'n' },
    status: { allocatable: { cpu: '2', memory: '1Gi' }, ...status },
  })
  const running = (spec: object, generation: number) => pod({ nodeName: 'n', ...spec }, { generation })
  const asking = (cpu: string) => ({ containers: [{ name: 'c', image: 'i', resources: { requests: { cpu } } }] })
  const resized = (to: object) =>
    ({ operation: 'UPDATE', subresource: 'resize', object: running(to, 2), old: running(asking('1'), 1) }) as const

  it("can be resized only within the node's allocatable resources", async () => {
    const { admit, access } = setUp()
    expect(await rejection(admit(resized(asking('2'))))).toMatch(/node "n" not found/)
    access.add(resources.nodes, node({}))
    await admit(resized(asking('2')))
    const error = await admit(resized(asking('3'))).catch((thrown: unknown) => thrown as StatusError)
    expect(error).toMatchObject({ code: 403, status: { details: { causes: [{ reason: 'NodeCapacity' }] } } })
  })

  it('can resize a memory-backed volume if the node declares the feature, even on a node that is too small', async () => {
    const { admit, access } = setUp()
    const sized = (sizeLimit: string) => ({ ...asking('3'), volumes: [{ name: 'v', emptyDir: { medium: 'Memory', sizeLimit } }] })
    const request = { ...resized(sized('2Gi')), old: running(sized('1Gi'), 1) }
    access.add(resources.nodes, node({}))
    expect(await rejection(admit(request))).toMatch(/InPlacePodVerticalScalingMemoryBackedVolumes/)
    access.add(resources.nodes, node({ declaredFeatures: ['InPlacePodVerticalScalingMemoryBackedVolumes'] }))
    await admit(request)
  })

  it('can resize pod-level resources only if the node declares the feature', async () => {
    const { admit, access } = setUp()
    const whole = resized({ ...asking('1'), resources: { requests: { cpu: '2' } } })
    access.add(resources.nodes, node({}))
    expect(await rejection(admit(whole))).toMatch(/InPlacePodLevelResourcesVerticalScaling/)
    access.add(resources.nodes, node({ declaredFeatures: ['InPlacePodLevelResourcesVerticalScaling'] }))
    await admit(whole)
  })
})
