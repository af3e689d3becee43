/** Computes the objects of an addon that an upgrade writes: the generated ones, with the administrator's edits and earlier patches. */
import { isDeepStrictEqual } from 'node:util'
import type { JsonValue, KubeObject } from '../../api/object.js'
import { type KindCodec, kindCodec } from '../../api/scheme.js'
import type { DaemonSet, Deployment } from '../../api/types/apps-v1.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { ClusterRole, ClusterRoleBinding } from '../../api/types/rbac-v1.js'
import { parseKubeconfig } from '../../client/kubeconfig/config.js'
import { checkGatesVariable } from '../../proxy/manifests.js'
import { type AppliedWorkload, recordOf, withRecord } from '../objects/applied.js'
import { restartAnnotations } from '../phases/init/addon.js'
import type { Change } from './edits.js'
import { mergeSettings, withOneCommand } from './merge.js'

export type Workload = Deployment | DaemonSet

export interface ObjectChange {
  /** The object to write. Undefined if the installed one stays. */
  readonly object?: KubeObject
  readonly change?: Change
}

const annotationSetting = (name: string): string => `metadata.annotations.${name}`
/** The backend was read from the DaemonSet. */
const ownSettings = new Set(['--backend', ...Object.values(restartAnnotations).map(annotationSetting)])
/** `kubectl rollout restart` changes no setting, but the removal of its annotation would restart the pods again. */
const rolloutRestart = annotationSetting('kubectl.kubernetes.io/restartedAt')

/** The values that releases without a record generated and this one does not, after the API's defaults. */
const earlierValues: readonly (readonly [workload: string, setting: string, value: unknown])[] = [
  ['coredns', 'startupProbe', undefined],
  ['kube-proxy', `env[${checkGatesVariable}]`, undefined],
  ['quorate-network', 'startupProbe', undefined],
  ['quorate-network', 'hostPID', undefined],
  ['quorate-network', 'livenessProbe.timeoutSeconds', 1],
]

/** `ownServers` lists the API server URLs that Quorate may have written to the addon's kubeconfig. */
export function objectChange(installed: KubeObject | undefined, wanted: KubeObject, ownServers: readonly string[]): ObjectChange {
  if (!installed) return { object: wanted }
  const { labels, annotations } = installed.metadata
  const metadata = {
    ...wanted.metadata,
    labels: { ...labels, ...wanted.metadata.labels },
    annotations: { ...annotations, ...wanted.metadata.annotations },
  }
  const object = { ...wanted, metadata }
  switch (wanted.kind) {
    case 'Deployment':
    case 'DaemonSet':
      return workloadChange(installed as Workload, object as Workload)
    case 'ConfigMap':
      return configMapChange(installed, object, ownServers)
    case 'Role':
    case 'ClusterRole':
      return { object: { ...object, rules: union((wanted as ClusterRole).rules, (installed as ClusterRole).rules) } as ClusterRole }
    case 'RoleBinding':
    case 'ClusterRoleBinding': {
      const subjects = union((wanted as ClusterRoleBinding).subjects, (installed as ClusterRoleBinding).subjects)
      return { object: { ...object, subjects } as ClusterRoleBinding }
    }
    default:
      // All releases have generated the same Services and ServiceAccounts, so any difference is an edit.
      return {}
  }
}

/** An upgrade only adds permissions, as the API server does for its own roles. */
function union<T>(wanted: readonly T[] = [], installed: readonly T[] | null | undefined): T[] {
  return [...wanted, ...(installed ?? []).filter((item) => !wanted.some((each) => isDeepStrictEqual(each, item)))]
}

function pathOf({ kind, metadata }: KubeObject): string {
  return `${kind} ${metadata.namespace}/${metadata.name}`
}

function configMapChange(installed: ConfigMap, wanted: ConfigMap, ownServers: readonly string[]): ObjectChange {
  const key = 'kubeconfig.conf'
  // The Corefile belongs to the administrator, and all releases have generated the same one.
  if (wanted.data?.[key] === undefined) return {}
  const path = pathOf(wanted)
  const text = installed.data?.[key]
  const server = text && parseKubeconfig(text, path).clusters[0]?.value.server
  const isEdited = Boolean(server) && !ownServers.includes(String(server))
  const object: ConfigMap = {
    ...installed,
    ...wanted,
    data: { ...installed.data, ...wanted.data, ...(isEdited ? { [key]: String(text) } : {}) },
  }
  return isEdited ? { object, change: { path, current: {}, merged: {}, kept: [key], conflicts: [] } } : { object }
}

function workloadChange(installed: Workload, wanted: Workload): ObjectChange {
  const { name } = wanted.metadata
  const applied = recordOf<AppliedWorkload>(wanted) as AppliedWorkload
  const record = recordOf<AppliedWorkload>(installed)
  const current = comparedSpec(installed)
  const { merged, kept, conflicts } = mergeSettings(
    {
      current,
      wanted: comparedSpec(wanted),
      generated: [comparedSpec((record ?? applied).generated)],
      patched: applied.patched && record?.patched && comparedSpec(record.patched),
      isOwn: (setting, value) =>
        ownSettings.has(setting) ||
        (setting === 'image' && String(value).startsWith('quorate/')) ||
        (!record && earlierValues.some((each) => isDeepStrictEqual(each, [name, setting, value]))),
    },
    (applied.generated as Workload).spec?.template.spec?.containers[0]?.name,
  )
  return {
    object: withRecord({ ...wanted, spec: merged } as Workload, {
      generated: applied.generated,
      patched: applied.patched ?? record?.patched,
    }),
    change: { path: pathOf(wanted), current, merged, kept: kept.filter((setting) => setting !== rolloutRestart), conflicts },
  }
}

/** Returns the spec as the API server stores it, so that its defaults are no edits. */
function comparedSpec(workload: KubeObject): object {
  const codec = kindCodec({ group: 'apps', version: 'v1', kind: String(workload.kind) }) as KindCodec
  const stored = codec.decode(workload as unknown as JsonValue)
  codec.applyDefaults(stored)
  const spec = stored.spec as NonNullable<Workload['spec']>
  return { ...spec, template: withOneCommand(spec.template) }
}
