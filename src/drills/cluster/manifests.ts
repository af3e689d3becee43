/** Reads and restores the static pod manifests of control plane nodes. */
import { join } from 'node:path'
import { assert } from '../../base/errors.js'
import { remove, writeFileWhole } from '../../base/node/files.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import type { Bench } from '../drill.js'
import { until } from '../judge.js'
import { nodesWithout } from '../nodes.js'

export const manifestOf = ({ cluster }: Bench, node: string, component: string) =>
  join(cluster.node(node).root(), 'etc/kubernetes/manifests', `${component}.yaml`)

/** Saves a manifest for `restoreManifests`, and returns its text. */
export function keepManifest(bench: Bench, node: string, component: string): string {
  const text = readTextFileIfPresent(manifestOf(bench, node, component))
  assert(text !== undefined, `${node} must have a ${component} manifest`)
  bench.notes.set(`${node}/${component}`, text)
  return text
}

/** Restores the manifests that have changed, and waits until the component is ready on their nodes. */
export async function restoreManifests(bench: Bench, component: string): Promise<void> {
  for (const node of bench.cluster.controlPlanes) {
    const file = manifestOf(bench, node, component)
    const text = bench.notes.get(`${node}/${component}`)
    if (text === undefined || readTextFileIfPresent(file) === text) continue
    // The old pod stays ready until the kubelet reads the file again, so it must stop before readiness says anything about the new one.
    remove(file)
    try {
      await until(bench, `stop ${component} on ${node}`, async () => (await nodesWithout(bench.cluster, component)).includes(node))
    } finally {
      writeFileWhole(file, text)
    }
  }
  const isChanged = (node: string): boolean => bench.notes.get(`${node}/${component}`) !== undefined
  await until(bench, `start every ${component}`, async () => !(await nodesWithout(bench.cluster, component)).some(isChanged))
}
