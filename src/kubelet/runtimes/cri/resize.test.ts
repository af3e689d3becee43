import { expect, it } from 'vitest'
import { allocationInSpec } from '../../resize/allocation.js'
import { resizeContainers } from './resize.js'

const limited = (memory) => (memory ? { resources: { limits: { memory } } } : {})

const podWith = (podLimit, containerLimit) => ({
  metadata: { name: 'p' },
  spec: { ...limited(podLimit), containers: ['a', 'b', 'exited'].map((name) => ({ name, ...limited(containerLimit) })) },
})

/** Each running container uses 100 bytes. Resolves to the containers that were updated. */
async function resize(before, after) {
  const updated = []
  await resizeContainers(after, allocationInSpec(before), {
    client: { updateContainerResources: async (id) => void updated.push(id) },
    node: { memoryBytes: 10_000, cgroupVersion: 2 },
    running: (name) => (name === 'exited' ? undefined : name),
    memoryOf: () => 100,
  })
  return updated
}

it('lowers limits that stay above the usage', async () => {
  expect(await resize(podWith('500'), podWith('201'))).toEqual(['a', 'b'])
  expect(await resize(podWith(undefined, '500'), podWith(undefined, '101'))).toEqual(['a', 'b'])
})

it.each([['500'], [undefined]])('rejects a pod limit below the usage of all containers, after a limit of %s', async (before) => {
  await expect(resize(podWith(before), podWith('200'))).rejects.toThrow(
    'cannot decrease memory limits: attempting to set pod memory limit (200) below current usage (200)',
  )
})

it('names each container whose limit is below its usage', async () => {
  const error = (name) => `attempting to set container "${name}" memory limit (100) below current usage (100)`
  await expect(resize(podWith(undefined, '500'), podWith(undefined, '100'))).rejects.toThrow(`[${error('a')}, ${error('b')}]`)
})

it('does not check a pod limit that is not lowered', async () => {
  expect(await resize(podWith('150'), podWith('150'))).toEqual([])
  expect(await resize(podWith('150'), podWith('160'))).toEqual(['a', 'b'])
})
