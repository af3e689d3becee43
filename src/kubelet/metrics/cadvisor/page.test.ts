import { expect, test } from 'vitest'
import { cadvisorPage } from './page.js'

const machine = { id: 'm', systemUuid: 's', bootId: 'b', kernelVersion: '6', osVersion: 'Debian', cpus: 2, memoryBytes: 1024 }
const own = { id: '/kubepods/pod1', namespace: 'default', pod: 'web' }

test("uses cAdvisor's labels, and omits unknown values", () => {
  const text = cadvisorPage({
    machine,
    nowMs: 0,
    groups: [
      { ...own, usage: { cpuSeconds: 3, memoryWorkingSetBytes: 7, limits: { cpuQuotaUs: 0 } } },
      { ...own, id: '/kubepods/pod1/c', name: 'c', image: 'a"b', container: 'main', usage: { cpuSeconds: 2, limits: { cpuQuotaUs: 5 } } },
    ],
  })
  const lines = (name: string) => text.split('\n').filter((line) => line.startsWith(`${name}{`))
  const labels = 'container="",id="/kubepods/pod1",image="",name="",namespace="default",pod="web"'
  const ofMain = 'container="main",id="/kubepods/pod1/c",image="a\\"b",name="c",namespace="default",pod="web"'
  expect(lines('container_cpu_usage_seconds_total')).toEqual([
    `container_cpu_usage_seconds_total{${labels},cpu="total"} 3`,
    `container_cpu_usage_seconds_total{${ofMain},cpu="total"} 2`,
  ])
  expect(lines('container_memory_working_set_bytes')).toEqual([`container_memory_working_set_bytes{${labels}} 7`])
  expect(lines('container_spec_cpu_quota')).toEqual([`container_spec_cpu_quota{${ofMain}} 5`])
  expect(text).not.toContain('container_network')
  expect(lines('machine_cpu_cores')).toEqual(['machine_cpu_cores{boot_id="b",machine_id="m",system_uuid="s"} 2'])
})
