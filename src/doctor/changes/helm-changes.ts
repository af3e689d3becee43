/** Finds what the latest revision of a Helm release changed, and which of its objects have been changed or deleted since. */
import { sh } from '../../base/shell-word.js'
import type { ClusterView } from '../cluster-view.js'
import type { Subject } from '../subject.js'
import type { Change } from './change.js'
import { type Difference, differences, unknown } from './differences.js'
import { contentOf, type Manifest } from './edits.js'
import { type HelmHistory, manifestsOf } from './helm-records.js'

export interface Release {
  readonly name: string
  /** The command that undoes the latest upgrade, if there was one. */
  readonly rollback: readonly string[]
  /** The objects of the latest revision by "KIND/NAME". It needs --read-secrets, as `upgraded` does. */
  readonly manifests: ReadonlyMap<string, Manifest>
  readonly upgraded: readonly Change[]
}

export async function releaseOf(cluster: ClusterView, [latest, ...earlier]: HelmHistory): Promise<Release> {
  const { release, namespace } = latest
  const previous = earlier.find(({ status }) => status === 'deployed' || status === 'superseded')
  const [now, before] = await Promise.all([manifestsOf(cluster, latest), previous && manifestsOf(cluster, previous)])
  const rollback = previous ? [sh`helm rollback ${release} ${String(previous.number)} -n ${namespace}`] : []
  const upgrade = {
    atMs: Date.parse(latest.record.metadata.creationTimestamp ?? ''),
    manager: 'helm',
    revision: `revision ${latest.number} of release ${release}`,
    rollback,
  }
  const keys = now && before ? [...new Set([...now.keys(), ...before.keys()])] : []
  const upgraded = keys.flatMap((key): readonly Change[] => {
    const subject = subjectOfKey(key, namespace)
    const [old, object] = [before?.get(key), now?.get(key)]
    if (!old || !object) return [{ ...upgrade, subject, verb: old ? 'deleted' : 'created', differences: [] }]
    const found = differences(contentOf(old), contentOf(object))
    return found.length > 0
      ? [{ ...upgrade, subject, verb: 'changed', differences: key.startsWith('Secret/') ? found.map(hidden) : found }]
      : []
  })
  // A rollback to the current revision would not do, because Helm 3 overlooks the edits of custom resources.
  const restore = [
    sh`helm get manifest ${release} -n ${namespace} | kubectl apply -n ${namespace} --server-side --force-conflicts --field-manager=helm -f -`,
  ]
  const manifests = [...(now ?? [])].map(
    ([key, content]) => [key, { content: key.startsWith('Secret/') ? undefined : content, restore }] as const,
  )
  return { name: release, rollback, upgraded, manifests: new Map(manifests) }
}

export function subjectOfKey(key: string, namespace: string): Subject {
  const [kind = '', name = ''] = key.split('/')
  return { kind, namespace, name }
}

function hidden({ path, before, after }: Difference): Difference {
  return { path, before: before === undefined ? undefined : unknown, after: after === undefined ? undefined : unknown }
}
