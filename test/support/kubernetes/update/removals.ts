/** Derives the table of removed APIs, volume types, flags, feature gates and admission plugins by comparing consecutive releases. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { kubernetesMinor } from '../../../../src/api/version.js'
import { components, moduleDirectory, type ServedKind, type Settings, servedKinds, settingsOf } from './release-source.js'

/** Old manifests outlive old clusters, so the APIs start at an earlier version than the settings. */
const firstApiMinor = 15
const firstSettingsMinor = 20

/** The APIs that left the specification in v1.18 had been disabled by default since v1.16. */
const disabledEarlier = new Map([[18, 16]])
/** The source does not spell out the registration of these flags, so they come from the changelogs. klog defined the second group. */
const indirectFlags = [
  { minor: 24, of: ['kube-apiserver'], names: 'address insecure-bind-address insecure-port port' },
  {
    minor: 26,
    of: components,
    names: `add-dir-header alsologtostderr log-backtrace-at log-dir log-file log-file-max-size logtostderr one-output skip-headers
      skip-log-headers stderrthreshold`,
  },
]

type Releases<T> = readonly (readonly [minor: number, contents: T])[]

function releasesFrom<T>(first: number, read: (minor: number) => T): Releases<T> {
  return Array.from({ length: kubernetesMinor - first + 1 }, (_, at) => [first + at, read(first + at)])
}

function sortedTable<T>(rows: readonly (readonly [name: string, value: T])[]): Record<string, T> {
  return Object.fromEntries(rows.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

/** Returns the minor version since which each name is absent. */
function removedNames<T>(releases: Releases<T>, namesOf: (contents: T) => Iterable<string>): Record<string, number> {
  const since = new Map(releases.flatMap(([minor, contents]) => [...namesOf(contents)].map((name) => [name, minor + 1] as const)))
  return sortedTable([...since].filter(([, minor]) => minor <= kubernetesMinor))
}

/** Each API has the later versions of its kind, with the minor version that first served them. */
function removedApis(): object {
  const releases = releasesFrom(firstApiMinor, servedKinds)
  const idOf = ({ apiVersion, kind }: ServedKind): string => `${apiVersion} ${kind}`
  const all = releases.flatMap(([minor, kinds]) => kinds.map((each) => ({ ...each, minor })))
  const removed = removedNames(releases, (kinds) => kinds.map(idOf))
  const groupOf = ({ apiVersion }: ServedKind): string => apiVersion.replace(/\/?v\d\w*$/, '')
  return Object.fromEntries(
    Object.entries(removed).map(([id, minor]) => {
      const api = all.find((each) => idOf(each) === id) as ServedKind
      // The kinds of "extensions" moved to other groups.
      const isSameKind = (other: ServedKind): boolean =>
        other.kind === api.kind && (groupOf(other) === groupOf(api) || groupOf(api) === 'extensions')
      const later = all.filter((other) => isSameKind(other) && other.minor >= minor)
      const firstServed = (other: ServedKind): number | undefined => all.find((each) => idOf(each) === idOf(other))?.minor
      const successors = Object.fromEntries(later.map((other) => [other.apiVersion, firstServed(other)]))
      return [id, { minor: disabledEarlier.get(minor) ?? minor, namespaced: api.namespaced, successors }]
    }),
  )
}

function removedFlags(releases: Releases<Settings>): object {
  const indirect = indirectFlags.flatMap(({ minor, of, names }) =>
    of.flatMap((component) => names.split(/\s+/).map((flag) => [`${component} ${flag}`, minor] as const)),
  )
  const own = removedNames(releases, ({ flags }) =>
    [...flags].flatMap(([component, names]) => [...names].map((flag) => `${component} ${flag}`)),
  )
  return { ...own, ...Object.fromEntries(indirect) }
}

/** Returns the value of each locked gate, and the minor version since which it has been locked to that value. */
function lockedGates(releases: Releases<Settings>): object {
  const locked = new Map<string, { minor: number; value: boolean }>()
  for (const [minor, { gates }] of releases)
    for (const [name, value] of gates) {
      if (value === undefined) locked.delete(name)
      else if (locked.get(name)?.value !== value) locked.set(name, { minor, value })
    }
  return sortedTable([...locked])
}

/** The API keeps the fields of removed volume types, and the API server's warnings state when each one stopped working. */
function removedVolumes(source: string): object {
  const text = readFileSync(join(source, 'pkg/api/pod/warnings.go'), 'utf8')
  const warnings = text.matchAll(/(?:non-functional|disabled by default) in v1\.(\d+)\+.*"volumes"\)\.Index\(i\)\.Child\("(\w+)"\)/g)
  // The warning for storageos spells the field differently.
  return Object.fromEntries([...warnings].map(([, minor, field = '']) => [field.replace('storageOS', 'storageos'), Number(minor)]))
}

function deprecatedLabels(source: string): object {
  const text = readFileSync(join(source, 'pkg/api/node/util.go'), 'utf8')
  return Object.fromEntries([...text.matchAll(/^\t`(\S+)`: +`.*use "(\S+)" instead`/gm)].map(([, label, successor]) => [label, successor]))
}

export function updateRemovals(file: string): void {
  const source = moduleDirectory('kubernetes', kubernetesMinor)
  const releases = releasesFrom(firstSettingsMinor, settingsOf)
  const tables = {
    minors: { first: firstSettingsMinor + 1, last: kubernetesMinor },
    apis: removedApis(),
    volumes: removedVolumes(source),
    deprecatedLabels: deprecatedLabels(source),
    flags: removedFlags(releases),
    // These two gates set all others, and are defined differently.
    gates: removedNames(releases, ({ gates }) => [...gates.keys()].filter((name) => name !== 'AllAlpha' && name !== 'AllBeta')),
    lockedGates: lockedGates(releases),
    admissionPlugins: removedNames(releases, ({ admissionPlugins }) => admissionPlugins),
  }
  const texts = Object.entries(tables).map(([name, table]) => {
    const rows = Object.entries(table).map(([key, value]) => `${JSON.stringify(key)}:${JSON.stringify(value)}`)
    if (rows.length === 0) throw new Error(`found no ${name} in the source of Kubernetes. Adapt the patterns to its new layout.`)
    return `${JSON.stringify(name)}:{\n${rows.join(',\n')}\n}`
  })
  writeFileSync(file, `{\n${texts.join(',\n')}\n}\n`)
}
