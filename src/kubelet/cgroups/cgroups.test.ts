import { describe, expect, it } from 'vitest'
import type { Pod } from '../../api/types/core-v1.js'
import { burstableShares, cpuQuotaUs, cpuShares, cpuWeight, podLimits } from './limits.js'
import { cgroupName, podParts } from './names.js'
import { PodCgroups } from './pod-cgroups.js'

const options = { enforcesQuota: true, cpuPeriodUs: 100_000, processesMax: -1 }
const pod = (uid: string, ...resources: object[]): Pod => ({
  metadata: { uid },
  spec: { containers: resources.map((each, index) => ({ name: `c${index}`, image: 'i', resources: each })) },
})
const guaranteed = pod('1-2', { limits: { cpu: '500m', memory: '64Mi' }, requests: { cpu: '500m', memory: '64Mi' } })
const amounts = { cpu: '1', memory: '1Gi' }
const podLevel: Pod = { metadata: { uid: 'p' }, spec: { containers: [{ name: 'c' }], resources: { limits: amounts, requests: amounts } } }
const burstable = pod('b', { requests: { cpu: '250m' }, limits: { memory: '1Gi' } }, { requests: { cpu: '250m' } })

function inMemory() {
  const groups = new Map<string, object>()
  const files = {
    create: (path: string, limits = {}) => Promise.resolve(void groups.set(path, { ...groups.get(path), ...limits })),
    limit: (path: string, limits = {}) => Promise.resolve(void groups.set(path, { ...groups.get(path), ...limits })),
    remove: (path: string) => Promise.resolve(void groups.delete(path)),
    children: (path: string) =>
      Promise.resolve([...groups.keys()].filter((each) => each.startsWith(`${path}/`)).map((each) => each.slice(path.length + 1))),
  }
  const cgroups = new PodCgroups({ ...options, files, driver: 'cgroupfs', root: '', node: { cpuMilli: 2_000, memoryBytes: 2 ** 30 } })
  return { groups, cgroups }
}

describe('cgroup limits', () => {
  it('converts CPU requests to shares, limits to quota, and shares to weight', () => {
    expect([0, 1, 250, 1_000, 1e9].map(cpuShares)).toEqual([2, 2, 256, 1_024, 262_144])
    expect([cpuQuotaUs(500, 100_000), cpuQuotaUs(1, 100_000), cpuQuotaUs(0, 100_000)]).toEqual([50_000, 1_000, -1])
    expect([2, 1_024, 262_144].map(cpuWeight)).toEqual([1, 39, 10_000])
  })

  it('limits a pod only if every container has a limit', () => {
    expect(podLimits(guaranteed, options)).toEqual({ cpuShares: 512, cpuQuotaUs: 50_000, cpuPeriodUs: 100_000, memoryBytes: 64 * 2 ** 20 })
    expect(podLimits(burstable, options)).toEqual({ cpuShares: 512 })
    expect(podLimits(pod('e', {}), { ...options, processesMax: 100 })).toEqual({ cpuShares: 2, processes: 100 })
    expect(podLimits(guaranteed, { ...options, enforcesQuota: false })).not.toHaveProperty('cpuQuotaUs')
    expect(burstableShares([burstable, guaranteed, burstable])).toBe(1_024)
  })
})

describe('pod cgroups', () => {
  it('are named for the cgroupfs or systemd driver', () => {
    expect(cgroupName('cgroupfs', '', podParts('1-2', 'Burstable')).parent).toBe('/kubepods/burstable/pod1-2')
    expect(cgroupName('cgroupfs', '/host', podParts('1-2', 'Guaranteed')).path).toBe('/host/kubepods/pod1-2')
    expect(cgroupName('systemd', '', podParts('1-2', 'BestEffort'))).toEqual({
      path: '/kubepods.slice/kubepods-besteffort.slice/kubepods-besteffort-pod1_2.slice',
      parent: 'kubepods-besteffort-pod1_2.slice',
    })
  })

  it('get their class and limits from pod-level resources', async () => {
    const { groups, cgroups } = inMemory()
    await cgroups.ensure(podLevel)
    expect(groups.get('/kubepods/podp')).toMatchObject({ cpuShares: 1_024, cpuQuotaUs: 100_000, memoryBytes: 2 ** 30 })
  })

  it('stay in the class where an earlier kubelet put them, until they are removed', async () => {
    const { groups, cgroups } = inMemory()
    const earlier = '/kubepods/besteffort/podp'
    groups.set(earlier, {})
    await cgroups.start()
    await cgroups.sweep(new Set(['p']))
    expect(groups.has(earlier)).toBe(true)
    expect([cgroups.path(podLevel), await cgroups.ensure(podLevel)]).toEqual([earlier, earlier])
    await cgroups.remove('p')
    expect(groups.has(earlier)).toBe(false)
    expect(cgroups.path(podLevel)).toBe('/kubepods/podp')
  })

  it('are created top down, track the pods, and are removed when orphaned', async () => {
    const { groups, cgroups } = inMemory()
    await cgroups.start()
    expect(groups.get('/kubepods')).toMatchObject({ cpuShares: 2_048, memoryBytes: 2 ** 30 })
    expect(await cgroups.ensure(burstable)).toBe('/kubepods/burstable/podb')
    expect(await cgroups.ensure(guaranteed)).toBe('/kubepods/pod1-2')
    expect(groups.get('/kubepods/burstable')).toEqual({ cpuShares: 512 })
    await cgroups.sweep(new Set(['1-2']))
    expect([...groups.keys()].sort()).toEqual(['/kubepods', '/kubepods/besteffort', '/kubepods/burstable', '/kubepods/pod1-2'])
    await cgroups.follow([burstable, { ...burstable, metadata: { uid: 'earlier' } }])
    expect(groups.get('/kubepods/burstable')).toEqual({ cpuShares: 1_024 })
    await cgroups.remove('1-2')
    expect(groups.has('/kubepods/pod1-2')).toBe(false)
  })
})
