/**
 * A control plane node in a scratch directory. Each node-*.json holds the files that the phases control-plane, etcd and endpoint of one
 * release wrote for this node's configuration.
 */
import { readFileSync } from 'node:fs'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import type { StaticPod } from '../../../manifests/static-pod.js'
import { defaultCluster } from '../../config/defaults.js'
import type { ClusterConfiguration } from '../../config/types.js'
import { withEndpoint } from '../../endpoint/configuration.js'
import { type NodeFiles, nodeFiles } from '../../machine/node-files.js'
import { type ManifestOwner, manifestPath } from '../../manifests/manifests.js'
import { type ManifestChange, type WantedManifests, wantedManifests } from '../manifests.js'

export const local = { advertiseAddress: '192.0.2.1', bindPort: 6443 }
export const endpoint = { virtualIP: '192.0.2.5', nodeLoadBalancer: true }

export function nodeOf(fixture: '0.1.0' | '0.2.0' | '0.6.0' | 'record-format-1'): NodeFiles {
  return nodeFiles(scratchDirectory(JSON.parse(readFileSync(new URL(`node-${fixture}.json`, import.meta.url), 'utf8'))))
}

export function clusterWith(fields: Readonly<Record<string, unknown>> = {}): ClusterConfiguration {
  return withEndpoint(defaultCluster({ networking: { podSubnet: '10.244.0.0/16' }, ...fields }), endpoint, local)
}

export function ownerWith(cluster: ClusterConfiguration): ManifestOwner {
  return { cluster, nodeName: 'cp-1', endpoint: local, startTimeout: '4m0s' }
}

export function changesOf(files: NodeFiles, cluster = clusterWith(), options: Partial<WantedManifests> = {}): ManifestChange[] {
  const etcdVersion = { text: '3.4.23', major: 3, minor: 4, patch: 23 }
  return wantedManifests({ owner: ownerWith(cluster), files, previous: cluster, endpoint, etcdVersion, ...options })
}

/** Replaces text in a manifest, and throws if the manifest does not have it. */
export function edit(files: NodeFiles, name: StaticPod['metadata']['name'], from: string, to: string): void {
  const text = files.read(manifestPath(name)) ?? ''
  if (!text.includes(from)) throw new Error(`${name} does not contain ${from}`)
  files.write(manifestPath(name), text.replace(from, to))
}
