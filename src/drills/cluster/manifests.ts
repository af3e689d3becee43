/** Static pod manifests of control planes, as a trainee finds them on the machine. */
import { join } from 'node:path'
import { assert } from '../../base/errors.js'
import { writeFileWhole } from '../../base/node/files.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import type { Bench } from '../drill.js'

export const manifestOf = ({ machines }: Bench, node: string, component: string) =>
  join(machines.root(node), 'etc/kubernetes/manifests', `${component}.yaml`)

/** The text of a manifest, which `restoreManifests` puts back. */
export function keepManifest(bench: Bench, node: string, component: string): string {
  const text = readTextFileIfPresent(manifestOf(bench, node, component))
  assert(text !== undefined, `${node} must have a ${component} manifest`)
  bench.notes.set(`${node}/${component}`, text)
  return text
}

/** One that is as it was is left alone: its pod would be started anew. */
export function restoreManifests(bench: Bench, component: string): void {
  for (const node of bench.machines.controlPlanes) {
    const file = manifestOf(bench, node, component)
    const text = bench.notes.get(`${node}/${component}`)
    if (text !== undefined && readTextFileIfPresent(file) !== text) writeFileWhole(file, text)
  }
}
