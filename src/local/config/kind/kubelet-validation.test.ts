import { expect, it } from 'vitest'
import type { Runtime } from '../../capabilities.js'
import type { KindConfig } from './config-file.js'
import { planKindCluster } from './plan.js'
import type { ReviewOptions } from './review.js'

function file(fields: object, kubeletExtraArgs: object = {}): KindConfig {
  const patches = [
    { kind: 'KubeletConfiguration', ...fields },
    { kind: 'JoinConfiguration', nodeRegistration: { kubeletExtraArgs } },
  ]
  return { nodes: [{}, { role: 'worker' }], kubeadmConfigPatches: patches.map((patch) => JSON.stringify(patch)) }
}

async function errorsOf(config: KindConfig, runtime: Runtime = 'sim', upstream?: string, options?: ReviewOptions): Promise<string[]> {
  const planning = planKindCluster(config, runtime, 'f.yaml', upstream, options)
  return planning.then(
    () => [],
    (error: Error) =>
      error.message
        .split('\n')
        .filter((line) => line.includes('invalid configuration'))
        .concat('rejected'),
  )
}

const low = { 'image-gc-low-threshold': '90' }

it.each([
  [
    file({ imageGCLowThresholdPercent: 90, imageGCHighThresholdPercent: 80 }, { v: '2' }),
    /the KubeletConfiguration patches: .*must be less than/,
  ],
  [file({ hairpinMode: 'veth', nonsense: 1 }), /the KubeletConfiguration patches: .*hairpinMode/],
  [file({ imageGCHighThresholdPercent: 85 }, low), /the kubelet of nodes\[1\]: .*must be less than/],
  [file({}, { ...low, 'image-gc-high-threshold': '70', nonsense: '1' }), /the kubelet of nodes\[1\]: .*must be less than/],
])('rejects settings that stop the kubelet of kind (%#)', async (config, expected) => {
  for (const runtime of ['sim', 'hosts'] as const) expect((await errorsOf(config, runtime))[0]).toMatch(expected)
})

it('validates the other flags if one cannot be parsed', async () => {
  const config = file({ imageGCHighThresholdPercent: 85 }, { nonsense: '1', 'eviction-soft': 'none', ...low })
  expect((await errorsOf(config))[0]).toContain('must be less than')
})

it('reports an error of the fields only once', async () => {
  expect(await errorsOf(file({ hairpinMode: 'veth' }))).toHaveLength(2)
})

it.each([file({ imageGCLowThresholdPercent: 90 }), file({}, low), file({ systemCgroups: '/system.slice' }), file({ maxPods: 'many' })])(
  "accepts settings that are valid together with kind's own (%#)",
  async (config) => expect(await errorsOf(config)).toEqual([]),
)

it("leaves an existing cluster and upstream's kubelet alone", async () => {
  const config = file({ hairpinMode: 'veth' })
  expect(await errorsOf(config, 'sim', undefined, { exists: true })).toEqual([])
  expect(await errorsOf(config, 'hosts', 'v1.36.1')).toEqual([])
})

it("validates the simulated kubelets of a cluster with upstream's control plane", async () => {
  expect((await errorsOf(file({ hairpinMode: 'veth' }), 'sim', 'v1.36.1'))[0]).toContain('hairpinMode')
})
