/** Implements --runtime-config, which selects the built-in API versions and resources to serve. */
import type { ResourceInfo } from '../../api/kinds.js'
import { builtinResources } from '../../api/registry.js'
import { useUpstream } from '../../base/use-upstream.js'
import { FlagError } from '../../component-base/flags/flags.js'
import { changesResult, type IgnoredSetting } from '../../component-base/ignored/ignored-settings.js'

type Test = (info: ResourceInfo) => boolean

/** These are applied in order, so a later entry overrides an earlier one. */
const families: Readonly<Record<string, RegExp>> = {
  'api/all': /^/,
  'api/ga': /^v\d+$/,
  'api/beta': /^v\d+beta\d+$/,
  'api/alpha': /^v\d+alpha\d+$/,
}

/** The API versions that api/all=true adds in Kubernetes with the default feature gates. Quorate does not have them. */
const versionsOffByDefault: readonly string[] = [
  'admissionregistration.k8s.io/v1alpha1',
  'admissionregistration.k8s.io/v1beta1',
  'certificates.k8s.io/v1beta1',
  'coordination.k8s.io/v1alpha2',
  'coordination.k8s.io/v1beta1',
  'internal.apiserver.k8s.io/v1alpha1',
  'resource.k8s.io/v1alpha3',
  'resource.k8s.io/v1beta2',
  'storagemigration.k8s.io/v1beta1',
]

/** Reports api/all=true with the versions that it fails to enable. A client that follows discovery would silently skip them. */
export function unservedApis(entries: readonly string[]): IgnoredSetting[] {
  const settings = new Map(entries.map(settingOf))
  const entry = entries.findLast((each) => settingOf(each)[0] === 'api/all')
  const missing = versionsOffByDefault.filter(
    (version) => settings.get(version) ?? settings.get(version.includes('alpha') ? 'api/alpha' : 'api/beta') ?? settings.get('api/all'),
  )
  if (entry === undefined || missing.length === 0) return []
  return [
    {
      setting: `--runtime-config=${entry}`,
      reason: `Quorate does not serve ${missing.join(', ')}. ${useUpstream()}`,
      impact: changesResult,
    },
  ]
}

/** Returns a predicate for the served resources, or undefined if all are served. Throws FlagError for an unknown or unsupported entry. */
export function runtimeConfig(entries: readonly string[]): Test | undefined {
  if (entries.length === 0) return undefined
  const settings = new Map(entries.map(settingOf))
  const rules: [Test, boolean][] = []
  for (const [family, pattern] of Object.entries(families)) {
    const enabled = settings.get(family)
    settings.delete(family)
    if (enabled === undefined) continue
    if (enabled && (family === 'api/beta' || family === 'api/alpha')) {
      const missing = versionsOffByDefault.filter((version) => version.includes(family.slice('api/'.length)))
      throw new FlagError(
        `--runtime-config: cannot enable ${family}: Quorate serves only the API versions that Kubernetes enables by default, not ${missing.join(', ')}`,
        `Remove the entry. ${useUpstream()}.`,
      )
    }
    rules.push([({ version }) => pattern.test(version), enabled])
  }
  const byLength = [...settings].toSorted(([a], [b]) => a.split('/').length - b.split('/').length)
  for (const [key, enabled] of byLength) rules.push([testOf(key, enabled), enabled])
  return (info) => rules.findLast(([test]) => test(info))?.[1] ?? true
}

function settingOf(entry: string): [string, boolean] {
  const [key = '', value = 'true'] = entry.split('=')
  const parts = key.split('/').length
  if (parts < 2 || parts > 3)
    throw new FlagError(`runtime-config invalid key ${key}`, 'Write each entry like batch/v1=false or api/all=false.')
  if (!/^(true|false|1|0|t|f|)$/i.test(value)) throw new FlagError(`invalid value of ${key}: ${value}`)
  return [key, !/^(false|0|f)$/i.test(value)]
}

function testOf(key: string, enabled: boolean): Test {
  const [named = '', version = '', resource] = key.split('/')
  // "api/v1" is the core group.
  const group = named === 'api' ? '' : named
  const ofGroup = builtinResources().filter((info) => info.group === group)
  if (ofGroup.length === 0) throw new FlagError(`unknown api groups ${group}`, `Correct or remove the entry. ${useUpstream()}.`)
  const test: Test = (info) => info.group === group && info.version === version && (resource === undefined || info.resource === resource)
  if (enabled && !ofGroup.some(test))
    throw new FlagError(
      `--runtime-config: cannot enable ${key}: Quorate does not serve it`,
      `Remove the entry. "kubectl api-versions" lists the versions that are served. ${useUpstream()}.`,
    )
  return test
}
