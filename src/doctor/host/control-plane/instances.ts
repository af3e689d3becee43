/** Finds the control plane components on the hosts: static pods, and systemd services. */
import { sh } from '../../../base/shell-word.js'
import { posix } from 'node:path'
import { controlPlaneComponents } from '../../../manifests/control-plane.js'
import { perRun } from '../../snapshot/per-run.js'
import { componentUnit } from '../component-unit.js'
import type { Host, Hosts } from '../host.js'
import { ifReadable } from '../per-host.js'
import { lastLinesOn } from '../pod-logs.js'
import { commandLineOf, failureJournalOf, journalOf, type Unit, unitOn } from '../systemd.js'
import type { HostEntry, HostView } from '../view.js'
import { type Edit, editScript } from './edits.js'
import { type ComponentName, componentManifests, hostPathOf, type Manifest } from './manifests.js'
import { flagsIn } from '../../../base/flags-in.js'

/** One component on one host. */
export interface Instance {
  readonly host: Host
  readonly view: HostView
  readonly component: ComponentName
  /** The file that holds the flags. */
  readonly file: string
  readonly text: string
  readonly flags: ReadonlyMap<string, string>
  /** Absent for a systemd service. */
  readonly manifest?: Manifest
  /** Present for a systemd service other than etcd. */
  readonly unit?: Unit
}

/** `quorate etcd install` writes the first file. Guides for etcd without a kubelet put the flags in the second. */
const etcdServiceFiles = ['/etc/etcd/etcd.env', '/etc/systemd/system/etcd.service']

/** Returns the components of a host. Throws if the host cannot be read. */
export const instancesOn = perRun(async (host: Host): Promise<readonly Instance[]> => {
  const { view } = host
  if (!view) return []
  const pods = (await componentManifests(view)).map((manifest) => {
    const { component, file, text, flags } = manifest
    return { host, view, component, file, text, flags, manifest }
  })
  const others = controlPlaneComponents.filter((name) => !pods.some(({ component }) => component === name))
  const instances = [...pods, ...(await Promise.all(others.map((name) => serviceInstance(host, view, name)))).flat()]
  if (!view.canRun || pods.some(({ component }) => component === 'etcd')) return instances
  const services = await Promise.all(
    etcdServiceFiles.map(async (file) => {
      const text = (await view.file(file)) ?? ''
      const flags = flagsIn(
        text
          .replace(/^\s*#.*$/gm, '')
          .match(/--[\w-]+(?:[= ][^\s"'\\-][^\s"'\\]*)?/g)
          ?.map((flag) => flag.replace(' ', '=')) ?? [],
      )
      return { host, view, component: 'etcd' as const, file, text, flags }
    }),
  )
  return [...instances, ...services.filter(({ flags }) => flags.has('listen-client-urls')).slice(0, 1)]
})

/** Returns the components of all hosts that can be read. */
export async function allInstances({ hosts }: Hosts): Promise<readonly Instance[]> {
  return (await Promise.all(hosts.map(async (host) => (await ifReadable(instancesOn(host))) ?? []))).flat()
}

/** The flags are those that systemd has loaded. The file is the one with the most of them. */
async function serviceInstance(host: Host, view: HostView, component: ComponentName): Promise<Instance[]> {
  const unit = await componentUnit(view, component)
  if (!unit) return []
  const paths = [...unit.files, ...unit.environmentFiles.map(({ path }) => path)]
  const [argv, texts] = await Promise.all([commandLineOf(view, unit), Promise.all(paths.map((path) => view.file(path)))])
  const counts = texts.map((text) => argv.filter((word) => text?.includes(word)).length)
  const at = counts.lastIndexOf(Math.max(...counts))
  return [{ host, view, component, file: paths[at] ?? '', text: texts[at] ?? '', flags: flagsIn(argv), unit }]
}

/** Returns the items of a comma-separated flag. */
export const listFlag = (instance: Instance | undefined, name: string): readonly string[] =>
  instance?.flags.get(name)?.split(',').filter(Boolean) ?? []

/** Returns the manifest if its volumes take effect. A node that is only a directory runs no containers. */
export const containerOf = ({ view, manifest }: Instance): Manifest | undefined => (view.canRun ? manifest : undefined)

/** Returns the host's path for a path that the component opens, or undefined if the path is outside its volumes. */
export function pathOnHost(instance: Instance, path: string): string | undefined {
  const manifest = containerOf(instance)
  return manifest ? hostPathOf(manifest, path) : path
}

/** Returns the entry of a path in its directory, without reading the file. */
export async function entryAt(view: HostView, path: string): Promise<HostEntry | undefined> {
  return (await view.list(posix.dirname(path))).find(({ name }) => name === posix.basename(path))
}

export async function exists(view: HostView, path: string): Promise<boolean> {
  const normalized = posix.resolve('/', path)
  return normalized === '/' || (await entryAt(view, normalized)) !== undefined
}

/** Returns the most frequent value. Of equally frequent values, it returns the first. */
export function mostFrequent<T>(values: readonly T[]): T | undefined {
  return mostSupported(values, (value) => values.filter((each) => each === value).length)
}

/** Returns the command that applies the edits and restarts the component, or none if an edit is not possible. */
export function editCommands({ view, file, manifest, component }: Instance, edits: readonly Edit[]): readonly string[] {
  const script = editScript(view, file, edits)
  if (script === undefined) return []
  const restart = sh`systemctl daemon-reload && systemctl restart --no-block ${component}`
  return [view.command(manifest ? script : `${script} && ${restart}`)]
}

/** Returns the end of the log of the component's latest run, or nothing if it cannot be read. */
export async function logOf({ view, component, manifest, unit: own }: Instance): Promise<readonly string[]> {
  if (own) return (await ifReadable(failureJournalOf(view, own))) ?? []
  if (manifest) return (await ifReadable(lastLinesOn(view, component))) ?? []
  const unit = await ifReadable(unitOn(view, component))
  return (unit && (await ifReadable(journalOf(view, unit)))) ?? []
}

/** Returns the candidate with the most support. The first one wins a tie. */
export function mostSupported<T>(candidates: readonly T[], supportOf: (candidate: T) => number): T | undefined {
  const supports = candidates.map(supportOf)
  return candidates[supports.indexOf(Math.max(...supports))]
}
