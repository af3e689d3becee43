import { expect, test } from 'vitest'
import { Metrics } from '../../base/metrics.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { NodeMetrics } from './node-metrics.js'

test("counts runtime calls under upstream's names, and also counts failures as errors", async () => {
  const metrics = new Metrics()
  const counted = new NodeMetrics(metrics, new VirtualClock())
  const methods = ['ListPodSandbox', 'PodSandboxStatus', 'ImageFsInfo', 'UpdateContainerResources', 'ExecSync', 'Version']
  for (const method of methods) expect(await counted.called(method, Promise.resolve(method))).toBe(method)
  await expect(counted.called('PullImage', Promise.reject(new Error('gone')))).rejects.toThrow('gone')
  const names = [...metrics.text().matchAll(/^kubelet_runtime_operations_total\{operation_type="(.*)"\} 1$/gm)].map(([, name]) => name)
  expect(names).toEqual(['list_podsandbox', 'podsandbox_status', 'image_fs_info', 'update_container', 'exec_sync', 'version', 'pull_image'])
  expect(metrics.text()).toContain('kubelet_runtime_operations_errors_total{operation_type="pull_image"} 1\n')
})

test('labels pulls by image size', () => {
  const metrics = new Metrics()
  const counted = new NodeMetrics(metrics, new VirtualClock())
  for (const size of [0, 1, 10 * 2 ** 20 + 1, 200 * 2 ** 30]) counted.pulled(size, 1)
  const classes = [...metrics.text().matchAll(/_count\{image_size_in_bytes="(.*)"\} 1$/gm)].map(([, name]) => name)
  expect(classes).toEqual(['N/A', '0-10MB', '10MB-100MB', 'GT100GB'])
})
