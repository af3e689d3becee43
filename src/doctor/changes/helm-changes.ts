/** Finds what the latest revision of a Helm release changed, and which of its objects have been changed or deleted since. */
import type { KubeObject } from '../../api/object.js'
import { sh } from '../../base/shell-word.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import type { Subject } from '../objects/subject.js'
import type { Change } from '../findings/change.js'
import { type Difference, differences, unknown } from '../findings/differences.js'
import { contentOf, localPatch, type Manifest, type Restore } from './edits.js'
import { type HelmHistory, type HelmRevision, manifestsOf, releaseAnnotation, releaseNamespaceAnnotation } from './helm-records.js'

export interface Release {
  readonly name: string
  readonly upgradedAtMs: number
  /** The command that undoes the latest upgrade, if there was one. */
  readonly rollback: readonly string[]
  /** The objects of the latest revision by `manifestKey`. It needs --read-secrets, as `upgraded` does. */
  readonly manifests: ReadonlyMap<string, Required<Manifest>>
  readonly upgraded: readonly Change[]
}

export async function releaseOf(cluster: Snapshot, [latest, ...earlier]: HelmHistory): Promise<Release> {
  const { release, namespace } = latest
  const previous = earlier.find(({ status }) => status === 'deployed' || status === 'superseded')
  const [now, before] = await Promise.all([manifestsOf(cluster, latest), previous && manifestsOf(cluster, previous)])
  const rollback = previous ? [sh`helm rollback ${release} ${String(previous.number)} -n ${namespace}`] : []
  const upgrade = {
    atMs: Date.parse(latest.record.metadata.creationTimestamp ?? ''),
    manager: 'helm',
    revision: `revision ${latest.number} of release ${release}`,
    rollback,
    rollbackScope: 'release' as const,
  }
  const keys = now && before ? [...new Set([...now.keys(), ...before.keys()])] : []
  const upgraded = keys.flatMap((key): readonly Change[] => {
    const subject = subjectOfKey(key, namespace)
    const [old, object] = [before?.get(key), now?.get(key)]
    if (!old || !object) return [{ ...upgrade, subject, verb: old ? 'deleted' : 'created', differences: [] }]
    const found = differences(contentOf(old), contentOf(object))
    if (found.length === 0) return []
    return [{ ...upgrade, subject, verb: 'changed', differences: subject.kind === 'Secret' ? found.map(hidden) : found }]
  })
  const manifests = [...(now ?? [])].map(([key, content]) => {
    const restore = helmRestore(latest, subjectOfKey(key, namespace), content)
    return [key, { content: key.startsWith('Secret/') ? undefined : content, restore }] as const
  })
  return { name: release, upgradedAtMs: upgrade.atMs, rollback, upgraded, manifests: new Map(manifests) }
}

/** Returns the deletions of a release's objects: first those by hand, and then those by its latest upgrade. */
export function deletionsOf(release: Release, namespace: string, isGone: (subject: Subject) => boolean): readonly Change[] {
  const revision = `release ${release.name} still has it`
  const byHand = [...release.manifests].flatMap(([key, { restore }]): readonly Change[] => {
    const subject = subjectOfKey(key, namespace)
    return isGone(subject) ? [{ subject, verb: 'deleted', revision, differences: [], rollback: [restore()] }] : []
  })
  return [...byHand, ...release.upgraded.filter(({ verb }) => verb === 'deleted')]
}

function subjectOfKey(key: string, namespace: string): Subject {
  const [kind = '', name = '', group] = key.split('/')
  return { kind, namespace, name, ...(group ? { group } : {}) }
}

function hidden({ path, before, after }: Difference): Difference {
  return { path, before: before === undefined ? undefined : unknown, after: after === undefined ? undefined : unknown }
}

/** Prints each object in one line, as its identity and then its JSON. */
const objectLines = 'jsonpath={.apiVersion}/{.kind}/{.metadata.namespace}/{.metadata.name} {@}{"\\n"}'

/** Returns the restore of one object of a release. `helm rollback` would revert all of them, and Helm 3 overlooks custom resources. */
function helmRestore({ release, namespace, number }: HelmRevision, { kind, name }: Subject, manifest: Partial<KubeObject>): Restore {
  // Helm adds these when it installs an object, so its manifests lack them. Without them, it no longer owns the object.
  const metadata = {
    labels: { 'app.kubernetes.io/managed-by': 'Helm' },
    annotations: { [releaseAnnotation]: release, [releaseNamespaceAnnotation]: namespace },
  }
  const identity = [manifest.apiVersion, kind, manifest.metadata?.namespace, name].join('/')
  return (kept) =>
    [
      sh`helm get manifest ${release} -n ${namespace} --revision ${number}`,
      localPatch({ metadata, ...kept }) + sh` -o ${objectLines}`,
      sh`awk -v object=${identity} '$1 == object { print substr($0, length($1) + 2) }'`,
      sh`kubectl apply -n ${namespace} --server-side --force-conflicts --field-manager=helm -f -`,
    ].join(' | ')
}
