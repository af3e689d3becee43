/** Diagnoses exported objects as of the time of the export. Unlike a copy, it keeps their values, Events, custom resources and logs. */
import { QuorateError } from '../../../base/errors.js'
import { asStored } from '../../../copy/read/decode.js'
import { Gaps } from '../../../copy/read/gaps.js'
import { latestTimeOf, withoutDuplicates } from '../../../copy/read/history.js'
import { readSavedFiles } from '../../../copy/read/saved-files.js'
import type { NotChecked } from '../../../doctor/cluster-view.js'
import type { Diagnosis } from '../../../doctor/diagnose.js'
import { examineCluster } from '../../../doctor/doctor.js'
import type { ExamineFlags } from '../examine.js'
import { exportClient, lackPrefix, namespacesOf } from './export-client.js'

const remedy = 'Export the cluster with "kubectl cluster-info dump -A --output-directory dump", and pass that directory.'
/** These checks query the API server itself, and report nothing if it does not respond. */
const serverChecks = ['api-health', 'version-skew']

/** Returns the diagnosis, the display name of the files and their time. Throws QuorateError if they have no exported object. */
export async function examineFiles(
  paths: readonly string[],
  { namespace, readSecrets, showValues }: ExamineFlags,
): Promise<{ name: string; diagnosis: Diagnosis; nowMs: number }> {
  const gaps = new Gaps()
  const logs = new Map<string, string>()
  const { source, objects: saved, listedKinds } = readSavedFiles(paths, gaps, (key, log) => logs.set(key, log))
  const exported = saved.filter(({ kind = '', metadata, status }) => {
    const isExported = Boolean(metadata.uid || metadata.creationTimestamp) || Object.keys(status ?? {}).length > 0
    if (!isExported) gaps.add(kind, 'These manifests have no state to diagnose', `${kind} ${metadata.name}`, 'Export them from the cluster.')
    return isExported
  })
  if (exported.length === 0) throw new QuorateError('BadSource', `${source} has only manifests, which have no state to diagnose`, { remedy })
  const objects = withoutDuplicates(exported.flatMap((object) => asStored(object, gaps) ?? []))
  if (namespace !== undefined && !namespacesOf(objects).has(namespace))
    throw new QuorateError('TargetUnknown', `${source} has no object in namespace ${namespace}`, { remedy })
  const nowMs = latestTimeOf(objects)
  const target = {
    access: { server: 'https://files.invalid', insecureSkipVerify: false, headers: {} },
    client: exportClient({ objects, listedKinds, logs, nowMs }),
    machines: { hosts: [], shared: [] },
  }
  const diagnosis = await examineCluster(target, { nowMs, namespace, readsSecrets: readSecrets, showsValues: showValues, isComplete: true })
  return { name: source, diagnosis: inTermsOfFiles(diagnosis, gaps), nowMs }
}

/** Returns the diagnosis with everything that the files lack under `notChecked`. An object that was not loaded may be the failing one. */
function inTermsOfFiles({ trafficTried: _, ...diagnosis }: Diagnosis, gaps: Gaps): Diagnosis {
  const unloaded = gaps.list().filter(({ kind }) => kind !== 'Field')
  const reworded = diagnosis.notChecked.map(
    (each): NotChecked => ({ ...each, why: each.why.replace('no permission to read ', lackPrefix), ...(each.remedy ? { remedy } : {}) }),
  )
  return {
    ...diagnosis,
    verdict: diagnosis.verdict === 'healthy' && unloaded.length > 0 ? 'inconclusive' : diagnosis.verdict,
    checked: diagnosis.checked - serverChecks.length,
    notChecked: [
      ...unloaded.map(({ message }) => ({ check: 'files', why: message })),
      ...reworded,
      ...serverChecks.map((check) => ({ check, why: `${lackPrefix}the responses of running components` })),
    ],
  }
}
