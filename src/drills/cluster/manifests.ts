/** Reads and restores the static pod manifests of control plane nodes. */
import { join } from 'node:path'
import { assert } from '../../base/errors.js'
import { remove, writeFileAtomically } from '../../base/node/files.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import type { DrillContext } from '../drill.js'
import { until } from '../checks.js'
import { nodesWithout } from '../nodes.js'

export const manifestOf = ({ cluster }: DrillContext, node: string, component: string) =>
  join(cluster.node(node).root(), 'etc/kubernetes/manifests', `${component}.yaml`)

/** Saves a manifest for `restoreManifests`, and returns its text. */
export function saveManifest(context: DrillContext, node: string, component: string): string {
  const text = readTextFileIfPresent(manifestOf(context, node, component))
  assert(text !== undefined, `${node} must have a ${component} manifest`)
  context.notes.set(`${node}/${component}`, text)
  return text
}

/** Restores the manifests that have changed, and waits until the component is ready on their nodes. */
export async function restoreManifests(context: DrillContext, component: string): Promise<void> {
  for (const node of context.cluster.controlPlanes) {
    const file = manifestOf(context, node, component)
    const text = context.notes.get(`${node}/${component}`)
    if (text === undefined || readTextFileIfPresent(file) === text) continue
    // The old pod stays ready until the kubelet reads the file again, so it must stop before readiness says anything about the new one.
    remove(file)
    try {
      await until(context, `stop ${component} on ${node}`, async () => (await nodesWithout(context.cluster, component)).includes(node))
    } finally {
      writeFileAtomically(file, text)
    }
  }
  const isChanged = (node: string): boolean => context.notes.get(`${node}/${component}`) !== undefined
  await until(context, `start every ${component}`, async () => !(await nodesWithout(context.cluster, component)).some(isChanged))
}
