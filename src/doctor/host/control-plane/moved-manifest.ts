/** Searches the usual places for a manifest that was moved out of the manifests directory. */
import { posix } from 'node:path'
import { ifReadable } from '../per-host.js'
import { isBackup } from '../../checks/scripts.js'
import type { HostView } from '../view.js'
import { manifestsDirectory, parseManifest } from './manifests.js'

/** Each place with the number of directory levels to search under it. kubeadm's upgrade keeps copies in /etc/kubernetes/tmp. */
const places = { '/etc/kubernetes': 2, '/root': 1, '/home': 1, '/tmp': 1, '/var/tmp': 0, '/opt': 1, '/var/backups': 1, '/': 0 }
/** Bounds the search, because listing a directory starts a program on the host. */
const subdirectoriesMax = 12

/** Returns the path of the newest file outside the kubelet's sight that defines the static pod. */
export async function movedManifest(view: HostView, podName: string): Promise<string | undefined> {
  const files = await Promise.all(Object.entries(places).map(([directory, depth]) => filesUnder(view, directory, depth)))
  const candidates = files
    .flat()
    .filter(
      ({ path }) => posix.basename(path).includes(podName.replace(/^(kube|quorate)-/, '')) && !/\.(conf|db|log|gz|tgz|crt|key)$/.test(path),
    )
    .filter(({ path }) => posix.dirname(path) !== manifestsDirectory || posix.basename(path).startsWith('.'))
    .filter(({ path }) => !isBackup(path))
    .sort((a, b) => b.modifiedMs - a.modifiedMs)
  const parsed = await Promise.all(candidates.map(async ({ path }) => parseManifest(path, (await ifReadable(view.file(path))) ?? '')))
  return parsed.find((each) => 'pod' in each && each.pod.metadata.name === podName)?.file
}

async function filesUnder(view: HostView, directory: string, depth: number): Promise<readonly { path: string; modifiedMs: number }[]> {
  const entries = ((await ifReadable(view.list(directory))) ?? []).map((entry) => ({ ...entry, path: posix.join(directory, entry.name) }))
  const subdirectories = entries
    .filter(({ isDirectory, name }) => depth > 0 && isDirectory && !name.startsWith('.') && name !== 'pki')
    .sort((a, b) => b.modifiedMs - a.modifiedMs)
    .slice(0, subdirectoriesMax)
  const nested = await Promise.all(subdirectories.map(({ path }) => filesUnder(view, path, depth - 1)))
  return [...entries.filter(({ isDirectory }) => !isDirectory), ...nested.flat()]
}
