/** This process stands in for a container without a cgroup, for which the runtime reports the memory of the whole machine. */
import { describe, expect, it, vi } from 'vitest'
import { containerState } from './api/types.js'
import { StatsCollector } from './stats.js'

const reportedBytes = 2 ** 50
const inspected = (state: number, info: string) => ({ status: { state }, info: { info } })

function collectorWith(inspectContainer: unknown) {
  const listContainerStats = async () => [{ attributes: { id: 'c' }, memory: { workingSetBytes: { value: reportedBytes } } }]
  return new StatsCollector({ client: { listContainerStats, inspectContainer } as never })
}

describe.skipIf(process.platform !== 'linux')('a container without a cgroup (needs Linux)', () => {
  it.each([
    ['has not started', async () => inspected(containerState.created, '{"pid":0}')],
    ['cannot be inspected', () => Promise.reject(new Error('deadline exceeded'))],
  ])('has no usage while it %s, and then has that of its processes', async (_, first) => {
    const running = inspected(containerState.running, `{"pid":${process.pid}}`)
    const stats = collectorWith(vi.fn().mockImplementationOnce(first).mockResolvedValue(running))
    await stats.collect()
    expect.soft(stats.of('c')).toBeUndefined()
    await stats.collect()
    expect(stats.of('c')?.memoryBytes).toBeGreaterThan(0)
    expect(stats.of('c')?.memoryBytes).toBeLessThan(reportedBytes)
  })
})

it.each([
  ['has exited', inspected(containerState.exited, '{"pid":0}')],
  ['has no PID', inspected(containerState.running, '{}')],
  ['has a verbose status that is not JSON', inspected(containerState.running, 'text')],
])("inspects a container that %s once, and takes the runtime's usage", async (_, status) => {
  const inspect = vi.fn().mockResolvedValue(status)
  const stats = collectorWith(inspect)
  await stats.collect()
  await stats.collect()
  expect(stats.of('c')?.memoryBytes).toBe(reportedBytes)
  expect(inspect).toHaveBeenCalledOnce()
})
