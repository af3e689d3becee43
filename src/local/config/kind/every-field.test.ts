/** Every field of kind v0.32.0's v1alpha4 types changes the planned cluster, or is reported by name. */
import { tmpdir } from 'node:os'
import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it } from 'vitest'
import type { Runtime } from '../../capabilities.js'
import { parseKindConfig } from './config-file.js'
import { planKindCluster } from './plan.js'

const mergePatches = { kubeadmConfigPatches: ['{kind: KubeletConfiguration, maxPods: 7}'] }
const jsonPatches = { kubeadmConfigPatchesJSON6902: [{ kind: 'KubeletConfiguration', patch: '[{op: add, path: /maxPods, value: 7}]' }] }
const node = (fields: object) => ({ nodes: [fields] })
const mount = (fields: object = {}) => node({ extraMounts: [{ hostPath: tmpdir(), containerPath: '/mnt/a', ...fields }] })
const port = (fields: object = {}) => node({ extraPortMappings: [{ containerPort: 80, hostPort: 8080, ...fields }] })
const networking = (fields: object) => ({ networking: fields })

/** The last entry is the file without the field, if it is not empty. `name` is missing, because the command reads it. */
const fields: [field: string, withField: object, without?: object][] = [
  ['featureGates', { featureGates: { APIServerIdentity: false } }],
  ['runtimeConfig', { runtimeConfig: { 'batch/v1': 'false' } }],
  ['kubeadmConfigPatches', mergePatches],
  ['kubeadmConfigPatchesJSON6902', jsonPatches],
  ['containerdConfigPatches', { containerdConfigPatches: ['debug.level = "debug"'] }],
  ['containerdConfigPatchesJSON6902', { containerdConfigPatchesJSON6902: ['[{op: add, path: /oom_score, value: 1}]'] }],
  ['networking.ipFamily', networking({ ipFamily: 'dual' })],
  ['networking.apiServerPort', networking({ apiServerPort: 7443 })],
  ['networking.apiServerAddress', networking({ apiServerAddress: '0.0.0.0' })],
  ['networking.podSubnet', networking({ podSubnet: '10.10.0.0/16' })],
  ['networking.serviceSubnet', networking({ serviceSubnet: '10.11.0.0/16' })],
  ['networking.disableDefaultCNI', networking({ disableDefaultCNI: true })],
  ['networking.kubeProxyMode', networking({ kubeProxyMode: 'ipvs' })],
  ['networking.dnsSearch', networking({ dnsSearch: [] })],
  ['nodes[1].role', { nodes: [{}, { role: 'worker' }] }, { nodes: [{}, {}] }],
  ['nodes[0].image', node({ image: 'kindest/node:v1.34.0' })],
  ['nodes[0].labels', node({ labels: { a: 'b' } })],
  ['nodes[0].kubeadmConfigPatches', node(mergePatches)],
  ['nodes[0].kubeadmConfigPatchesJSON6902', node(jsonPatches)],
  ['nodes[0].extraMounts[0].hostPath', mount({ hostPath: import.meta.dirname }), mount()],
  ['nodes[0].extraMounts[0].containerPath', mount({ containerPath: '/mnt/b' }), mount()],
  ['nodes[0].extraMounts[0].readOnly', mount({ readOnly: true }), mount()],
  ['nodes[0].extraMounts[0].selinuxRelabel', mount({ selinuxRelabel: true }), mount()],
  ['nodes[0].extraMounts[0].propagation', mount({ propagation: 'HostToContainer' }), mount()],
  ['nodes[0].extraPortMappings[0].containerPort', port({ containerPort: 81 }), port()],
  ['nodes[0].extraPortMappings[0].hostPort', port({ hostPort: 0 }), port()],
  ['nodes[0].extraPortMappings[0].listenAddress', port({ listenAddress: '0.0.0.0' }), port()],
  ['nodes[0].extraPortMappings[0].protocol', port({ protocol: 'UDP' }), port()],
]

describe.each<[Runtime, boolean]>([
  ['sim', false],
  ['process', false],
  ['cri', false],
  ['hosts', false],
  ['hosts', true],
])('with the runtime %s (in an engine: %s)', (runtime, hasEngine) => {
  async function plan(file: object) {
    const config = parseKindConfig(JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', ...file }), 'f.yaml')
    const { controlPlanes, workers, apiPort, layout, ignored } = await planKindCluster(config, runtime, 'f.yaml', undefined, { hasEngine })
    return { cluster: { controlPlanes, workers, apiPort, layout }, ignored }
  }

  it('no field is dropped silently', async () => {
    const dropped: string[] = []
    for (const [field, withField, without = {}] of fields) {
      const { cluster, ignored } = await plan(withField)
      const isNamed = ignored.some((each) => each.field.startsWith(field) || field.startsWith(`${each.field}.`))
      if (!isNamed && isDeepStrictEqual(cluster, (await plan(without)).cluster)) dropped.push(field)
    }
    expect(dropped).toEqual([])
  })
})
