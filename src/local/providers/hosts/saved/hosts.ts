/** Turns the description of a saved lab into the state of a new one. */
import { warning, warningLine } from '../../../../base/warning.js'
import { tryListening } from '../../../config/layout/port-mappings.js'
import { type ClusterSettings, type PortMapping, settingsField } from '../../../config/layout/settings.js'
import type { Progress, UpOptions } from '../../../config/options.js'
import { portInUse } from '../../../home/port-allotment.js'
import type { SavedLab } from '../../../saved/manifest.js'
import type { TakenPorts } from '../../../taken-ports.js'
import type { UpstreamRelease } from '../../../upstream/release.js'
import type { LabHost } from '../lab-state.js'

export function savedLab({ saved }: Pick<UpOptions, 'saved'>): SavedLab | undefined {
  const cluster = saved?.manifest.cluster
  return cluster?.kind === 'lab' ? cluster : undefined
}

interface PortChoice {
  readonly taken: TakenPorts
  /** Returns whether the original or another copy exists. */
  isCopy(): Promise<boolean>
  readonly progress: Progress
}

/** The hosts keep their names, because Nodes, volumes and certificates have them. */
export async function savedHosts({ nodes, init }: SavedLab, choice: PortChoice): Promise<LabHost[]> {
  const hosts: LabHost[] = []
  for (const { name, role, index, settings } of nodes) {
    const ports = settings?.ports && (await Promise.all(settings.ports.map((port) => withFreePort(port, name, choice))))
    hosts.push({ name, role, index, ...settingsField({ ...settings, ...(ports && { ports }) }), ...(init && { setup: 'done' }) })
  }
  return hosts
}

/** A copy leaves a port to its original. A replacement needs the port, because the user's scripts would reach another program there. */
async function withFreePort(mapping: PortMapping, node: string, { taken, isCopy, progress }: PortChoice): Promise<PortMapping> {
  const { hostPort, nodePort } = mapping
  const isBusy = (await tryListening(mapping))?.code === 'EADDRINUSE'
  if (hostPort === 0 || (!isBusy && taken.ownerOf(hostPort) === undefined)) return mapping
  if (!(await isCopy())) {
    if (!isBusy) return mapping
    throw portInUse(hostPort, `port ${nodePort} of ${node}`, 'Stop the process that listens on the port, and restore the file again.')
  }
  const text = `port ${hostPort} is in use, so the engine chooses another one for port ${nodePort} of ${node}`
  progress.done(warningLine(warning(text, { changesNoResult: 'the user asked for a copy, and the original keeps its port' })))
  return { ...mapping, hostPort: 0 }
}

export function loadedReleases({ loadedVersions }: SavedLab, settings: ClusterSettings | undefined): UpstreamRelease[] {
  return loadedVersions.map((version) => ({ version, target: settings?.upstream?.target }))
}
