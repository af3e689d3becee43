/** Turns the description of a saved lab into the state of a new one. */
import { tryListening } from '../../../config/layout/port-mappings.js'
import { type ClusterSettings, type PortMapping, settingsField } from '../../../config/layout/settings.js'
import type { Progress, UpOptions } from '../../../config/options.js'
import type { SavedLab } from '../../../saved/manifest.js'
import type { UpstreamRelease } from '../../../upstream/release.js'
import type { LabHost } from '../lab-state.js'

export function savedLab({ saved }: Pick<UpOptions, 'saved'>): SavedLab | undefined {
  const cluster = saved?.manifest.cluster
  return cluster?.kind === 'lab' ? cluster : undefined
}

/** The hosts keep their names, because Nodes, volumes and certificates have them. */
export async function savedHosts({ nodes, init }: SavedLab, progress: Progress): Promise<LabHost[]> {
  const hosts: LabHost[] = []
  for (const { name, role, index, settings } of nodes) {
    const ports = settings?.ports && (await Promise.all(settings.ports.map((port) => withFreePort(port, name, progress))))
    hosts.push({ name, role, index, ...settingsField({ ...settings, ...(ports && { ports }) }), ...(init && { setup: 'done' }) })
  }
  return hosts
}

/** The lab that was saved, or another copy of it, may still have the port. */
async function withFreePort(mapping: PortMapping, node: string, progress: Progress): Promise<PortMapping> {
  if ((await tryListening(mapping))?.code !== 'EADDRINUSE') return mapping
  progress.done(`Warning: port ${mapping.hostPort} is in use, so the engine chooses another one for port ${mapping.nodePort} of ${node}`)
  return { ...mapping, hostPort: 0 }
}

export function loadedReleases({ loadedVersions }: SavedLab, settings: ClusterSettings | undefined): UpstreamRelease[] {
  return loadedVersions.map((version) => ({ version, target: settings?.upstream?.target }))
}
