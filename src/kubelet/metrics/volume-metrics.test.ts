import { expect, test } from 'vitest'
import type { Volume } from '../../api/types/core-v1.js'
import { Metrics } from '../../base/metrics.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { VolumeMetrics } from './volume-metrics.js'

const pod = { metadata: { name: 'web', namespace: 'default' }, spec: { containers: [] } }
const claimed = (claimName: string): Volume => ({ name: claimName, persistentVolumeClaim: { claimName } })
const size = { capacityBytes: 100, availableBytes: 60, usedBytes: 40, inodes: 10, inodesFree: 7 }

test('measures each PVC once, and skips one whose server hangs', async () => {
  const clock = new VirtualClock()
  const metrics = new Metrics()
  const asked: string[] = []
  const ready = (path: string) => ({ plugin: 'kubernetes.io/nfs', path, block: false })
  const volumes = [
    { pod, volume: claimed('data'), ready: ready('/data') },
    { pod, volume: claimed('data'), ready: ready('/data') },
    { pod, volume: claimed('hangs'), ready: ready('/hangs') },
    { pod, volume: { name: 'tmp', emptyDir: {} }, ready: { ...ready('/tmp'), plugin: 'kubernetes.io/empty-dir' } },
    { pod, volume: claimed('raw'), ready: { plugin: 'kubernetes.io/local-volume', path: '/dev/raw', block: true } },
    { pod, volume: claimed('coming'), ready: undefined },
  ]
  const measured = new VolumeMetrics(metrics, {
    clock,
    volumes: () => volumes,
    blockDeviceBytes: async () => 512,
    fileSystem(path) {
      asked.push(path)
      return path === '/hangs' ? new Promise(() => undefined) : Promise.resolve(size)
    },
  })
  for (let read = 0; read < 2; read++) {
    const done = measured.measure()
    await clock.advance(5_000)
    await done
  }
  expect(asked).toEqual(['/data', '/hangs', '/data'])
  const text = metrics.text()
  expect(text).toContain('kubelet_volume_stats_used_bytes{namespace="default",persistentvolumeclaim="data"} 40\n')
  expect(text).toContain('kubelet_volume_stats_inodes_used{namespace="default",persistentvolumeclaim="data"} 3\n')
  expect(text.match(/^.*"raw".*$/gm)).toEqual(['kubelet_volume_stats_capacity_bytes{namespace="default",persistentvolumeclaim="raw"} 512'])
  expect(text).not.toContain('hangs')
  expect(text).toContain('volume_manager_total_volumes{plugin_name="N/A",state="desired_state_of_world"} 1\n')
  expect(text).toContain('volume_manager_total_volumes{plugin_name="kubernetes.io/nfs",state="actual_state_of_world"} 3\n')
})
