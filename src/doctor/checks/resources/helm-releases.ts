/** The states follow pkg/action/{install,upgrade,uninstall}.go, in which Helm 3.19 and Helm 4 agree. */
import type { KubeObject } from '../../../api/object.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { APIResourceList } from '../../../api/types/meta-v1.js'
import { dayMs } from '../../../base/duration.js'
import { sh } from '../../../base/shell-word.js'
import { changedAt, msSince } from '../../objects/age.js'
import { helmHistories, type HelmHistory, type HelmRevision, manifestsOf, releaseAnnotation } from '../../changes/helm-records.js'
import type { Check, Finding } from '../../findings/check.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { textOf } from '../../objects/fields.js'

/** Helm waits for five minutes by default, and then records a failure. */
const pendingMs = 10 * 60_000
/** A hook or a rollout that is still under way suggests a longer --timeout. */
const busyMs = 60 * 60_000

/** A workload or a hook of a release. */
interface Part {
  readonly subject: Subject
  readonly isBusy: boolean
  readonly isServing: boolean
}

export const helmReleases: Check = {
  id: 'helm-releases',
  area: 'application',
  title: 'Helm releases that cannot be installed or upgraded',
  explanation: {
    reads: "The names and labels of Helm's release Secrets, workloads and Jobs. With --read-secrets, the manifest of each release.",
    manually: 'List the releases that are not deployed, and find the last revision that was.',
    commands: ['helm list --pending --failed --uninstalling -A', 'helm history RELEASE -n NAMESPACE'],
  },
  async run(cluster) {
    const histories = (await helmHistories(cluster)).filter(([{ namespace }]) => namespace === (cluster.namespace ?? namespace))
    return (await Promise.all(histories.map((history) => findingsOf(cluster, history)))).flat()
  },
}

async function findingsOf(cluster: Snapshot, history: HelmHistory): Promise<readonly Finding[]> {
  const [last] = history
  const { namespace, release, number, status, record } = last
  // An uninstall changes the last record, which can be much older.
  const idleMs = msSince(cluster.nowMs, changedAt(record))
  const state = status === 'deployed' ? undefined : obstacleOf(history, idleMs, partsOf(cluster, last))
  return [state ?? [], (await removedApi(cluster, history)) ?? []].flat().map(({ why, ...details }) => ({
    ...details,
    symptom: 'status',
    cause: `Helm release ${namespace}/${release} ${why}`,
    about: [{ kind: 'Release', namespace, name: release }],
    evidence: [`revision ${number} has been ${status} for ${humanDuration(idleMs)}`],
  }))
}

function obstacleOf(history: HelmHistory, idleMs: number, parts: readonly Part[]): Conclusion | undefined {
  const [{ namespace, release, number, status }] = history
  const deployed = history.find((each) => each.status === 'deployed')
  const good = deployed ?? history.find((each) => each.status === 'superseded')
  const commands = [sh`helm history ${release} -n ${namespace}`]
  const observed = (why: string, remedy: string): Conclusion => ({ why, remedy, commands, isObservation: true })
  const useUpgrade = 'Use "helm upgrade --install", because "helm install" rejects a name that is still in use.'
  if (status === 'uninstalled') return observed('was uninstalled, but its history was kept', useUpgrade)
  if (status === 'superseded' && !deployed) return observed('has no deployed revision', useUpgrade)
  if (status === 'failed') {
    const remedy = `Fix the error that its history shows. ${useUpgrade}`
    if (good || idleMs > dayMs || parts.some(({ isServing }) => isServing)) return observed(`has failed in revision ${number}`, remedy)
    const because = parts.map(({ subject }) => subject)
    return { why: 'has failed, and no revision was ever deployed', because, remedy, commands, confidence: 'likely' }
  }
  if (/^pending-|^uninstalling$/.test(status)) {
    const busy = parts.find(({ isBusy }) => isBusy)
    if (idleMs <= (busy ? busyMs : pendingMs))
      return observed(`is ${status}${busy ? `, and ${subjectText(busy.subject)} is still in progress` : ''}`, 'Wait for Helm to finish.')
  } else if (status !== 'unknown' || deployed) return undefined
  const precaution = 'Make sure that no Helm command is still running.'
  const isBlocking = status.startsWith('pending-') || !deployed
  const stuck = { why: `is stuck in ${status}${isBlocking ? ', so Helm rejects every upgrade' : ''}`, confidence: 'likely' as const }
  if (status === 'uninstalling') {
    const remedy = `${precaution} To delete the remaining objects, run "helm uninstall" again, with --no-hooks if a hook fails. To keep the release, roll back to revision ${number}.`
    return { ...stuck, remedy, commands }
  }
  return {
    ...stuck,
    remedy: good
      ? `${precaution} Then roll back to revision ${good.number}, which also reverts the objects of the release, and upgrade again.`
      : `${precaution} No revision was deployed. Roll back to revision ${number}, which applies it without its install hooks. Or uninstall the release, which deletes its objects, and install it again.`,
    commands: good ? [sh`helm rollback ${release} ${String(good.number)} -n ${namespace}`] : commands,
  }
}

function partsOf({ known }: Snapshot, { namespace, release }: HelmRevision): readonly Part[] {
  // Fall back on labels and names, because Helm does not annotate hooks with their release.
  const isPart = ({ metadata: { name = '', annotations = {}, labels = {}, ...metadata } }: KubeObject): boolean =>
    metadata.namespace === namespace &&
    (annotations[releaseAnnotation]
      ? annotations[releaseAnnotation] === release
      : labels['app.kubernetes.io/instance'] === release || `${name}-`.startsWith(`${release}-`))
  const { jobs = [], deployments = [], statefulSets = [], daemonSets = [] } = known
  const part = (kind: string, object: KubeObject, ready: number | undefined, isBusy = false): readonly Part[] =>
    isPart(object) ? [{ subject: subjectOf(kind, object), isServing: Boolean(ready), isBusy }] : []
  return [
    ...jobs.flatMap((each) => part('Job', each, 0, Boolean(each.status?.active && each.metadata.annotations?.['helm.sh/hook']))),
    ...deployments.flatMap((each) => {
      const isRollingOut = each.status?.conditions?.some(({ reason }) => reason === 'ReplicaSetUpdated')
      return part('Deployment', each, each.status?.readyReplicas, isRollingOut)
    }),
    ...statefulSets.flatMap((each) =>
      part('StatefulSet', each, each.status?.readyReplicas, each.status?.currentRevision !== each.status?.updateRevision),
    ),
    ...daemonSets.flatMap((each) => part('DaemonSet', each, each.status?.numberReady)),
  ]
}

/** Finds a kind in the current revision that the cluster does not serve. An upgrade fails as soon as it reads that manifest. */
async function removedApi(cluster: Snapshot, history: HelmHistory): Promise<Conclusion | undefined> {
  const current = history.find(({ status }) => status === 'deployed')
  for (const manifest of (current && (await manifestsOf(cluster, current))?.values()) ?? []) {
    const [apiVersion, kind] = [textOf(manifest.apiVersion), textOf(manifest.kind)]
    if (!/^[a-z\d][a-z\d.-]*\/v\w+$/.test(apiVersion) || !/^\w+$/.test(kind) || kind.endsWith('List')) continue
    const response = await cluster.forwarded(`/apis/${apiVersion}`)
    const served = response?.status === 200 ? (JSON.parse(response.body) as Partial<APIResourceList>).resources : undefined
    if (response?.status === 404 || served?.every((each) => each.kind !== kind))
      return {
        why: `cannot be upgraded: its manifest has the kind ${kind} of ${apiVersion}, which the cluster does not serve`,
        remedy:
          'If the kind comes from a CRD, install that again. Otherwise, update the record with the Helm plugin mapkubeapis, and upgrade to a chart that uses a current API.',
        isRisk: true,
      }
  }
  return undefined
}
