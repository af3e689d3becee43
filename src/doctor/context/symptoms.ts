/** Collects what the cluster and its applications report about a finding. It never uses the finding's own sentences. */
import { leavesOf } from '../findings/differences.js'
import { historyOf } from '../changes/history.js'
import type { Symptom } from '../changes/suspects.js'
import type { Finding } from '../findings/check.js'
import { named } from '../objects/lookups.js'
import { quotedFrom } from '../logs/evidence.js'
import { isErrorLine } from '../logs/log-lines.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../objects/subject.js'

/** These kinds of subjects stand for a pod, or for an aspect of it. */
const podKinds: ReadonlySet<string> = new Set(['Pod', 'PodSpec', 'Connections', 'Permissions', 'Lookups'])
const podsMax = 10

export async function symptomOf(cluster: Snapshot, { about, because = [], evidence }: Finding): Promise<Symptom> {
  const namespace = about.find((each) => each.namespace)?.namespace ?? ''
  const here = [...about, ...because].filter((each) => each.namespace === namespace)
  const pods = [...new Set(here.flatMap(({ kind, name }) => (podKinds.has(kind) && named(cluster.pods, name, namespace)) || []))]
  const failing = pods.slice(0, podsMax)
  const objects = about.filter(({ kind }) => !podKinds.has(kind))
  const history = await historyOf(cluster, namespace)
  const [first] = pods
  const reporters = first ? [first] : objects.flatMap((subject) => history.objects.get(subjectText(subject)) ?? [])
  const events = (first ? [subjectOf('Pod', first)] : objects).flatMap(cluster.eventsOf)
  const warnings = events.filter(({ type, reason }) => type === 'Warning' && reason !== 'BackOff')
  const logged = quotedFrom('log', evidence)
  return {
    namespace,
    pods: failing,
    subjects: [...objects, ...failing.map(cluster.workloadOf)],
    needs: because.filter(({ kind }) => !podKinds.has(kind)),
    text: [
      // Skip the lines before the error, which often list all settings.
      ...logged.slice(Math.max(0, logged.findIndex(isErrorLine))),
      ...warnings.map(({ message }) => message),
      ...reporters.flatMap(statusMessages),
    ].join('\n'),
  }
}

function statusMessages(object: object): readonly unknown[] {
  const fields = leavesOf({ path: [], before: undefined, after: 'status' in object ? object.status : undefined })
  return fields.flatMap(({ path, after }) => (path.at(-1) === 'message' ? [after] : []))
}
