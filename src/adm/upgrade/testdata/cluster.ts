/** A cluster without a control plane: the API has the ConfigMaps and addons that `init` creates, and a directory has the kubelet's files. */
import { onTestFinished } from 'vitest'
import type { GroupVersionResource, JsonValue, KubeObject } from '../../../api/object.js'
import type { ConfigMap } from '../../../api/types/core-v1.js'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { resources } from '../../../client/resources.js'
import { testApiServer } from '../../../client/testdata/api-server.js'
import { loadInit } from '../../config/load.js'
import { nodeFiles } from '../../machine/node-files.js'
import { appliedAnnotation } from '../../objects/applied.js'
import { type PatchSet, readPatches } from '../../patches/patches.js'
import { addonPhase } from '../../phases/init/addon.js'
import type { InitContext } from '../../phases/init/context.js'
import { kubeletStartPhase } from '../../phases/init/kubelet.js'
import { uploadConfigPhase } from '../../phases/init/upload.js'
import { runPhases } from '../../phases/phase.js'

export const clusterDocument = { apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'ClusterConfiguration', networking: { podSubnet: '10.244.0.0/16' } }
export const kubeletDocument = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' }
export const proxyDocument = { apiVersion: 'kubeproxy.config.k8s.io/v1alpha1', kind: 'KubeProxyConfiguration' }

export function fileOf(documents: readonly object[]): string {
  return documents.map((document) => JSON.stringify(document)).join('\n---\n')
}

export function patchesOf(target: string, patch: object): PatchSet {
  return readPatches(nodeFiles(scratchDirectory({ [`patches/${target}.json`]: JSON.stringify(patch) })), '/patches')
}

export async function initCluster(documents: readonly object[] = [], patches?: PatchSet) {
  const clock = new VirtualClock()
  const api = await testApiServer(clock)
  onTestFinished(() => api.stop())
  const { client } = api
  const loaded = loadInit({ text: fileOf([clusterDocument, ...documents]), name: 'file' }, { hostname: 'cp-1', address: '192.0.2.1' })
  const context = {
    ...loaded,
    files: nodeFiles(scratchDirectory({})),
    hostname: 'cp-1',
    clock,
    patches,
    service: { logs: 'journalctl', start: async () => undefined },
    client: async () => client,
    print: () => undefined,
  } as unknown as InitContext
  await runPhases([kubeletStartPhase, uploadConfigPhase, addonPhase], context)
  const get = <T extends KubeObject>(resource: GroupVersionResource, name: string) => client.resource<T>(resource).get('kube-system', name)
  const patch = (resource: GroupVersionResource, name: string, body: JsonValue) =>
    client.resource(resource).patch('kube-system', name, { type: 'strategic', body })
  return {
    client,
    context,
    get,
    patch,
    /** Removes the record, as if 0.6.0 or kubeadm had created the object. */
    forget: (resource: GroupVersionResource, name: string) => patch(resource, name, { metadata: { annotations: { [appliedAnnotation]: null } } }),
    /** Replaces text in a ConfigMap, a while after `init`. */
    async edit(name: string, key: string, from: string, to: string): Promise<void> {
      const text = (await get<ConfigMap>(resources.configMaps, name)).data?.[key] ?? ''
      if (!text.includes(from)) throw new Error(`${name} does not contain ${from}`)
      await clock.advance(2_000)
      await patch(resources.configMaps, name, { data: { [key]: text.replace(from, to) } })
    },
  }
}
