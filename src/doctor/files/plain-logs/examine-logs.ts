/** Decides how much plain logs prove, alone and next to the objects of their cluster. */
import { isReady } from '../../../api/conditions.js'
import type { Node } from '../../../api/types/core-v1.js'
import type { ClusterExamination } from '../../context/cluster-examination.js'
import { type Diagnosis, diagnose } from '../../verdict/diagnose.js'
import { combined, examine } from '../../findings/examination.js'
import { digestOf } from '../../logs/digest.js'
import { redactedReport } from '../../redaction/report.js'
import { logSigns } from '../../signs/log-signs.js'
import { fileKind, merged, type Sign } from '../../signs/sign.js'
import { plainLogs } from './plain-logs.js'
import type { SavedStream } from './saved-texts.js'

const lacksObjects = {
  check: 'files',
  why: 'logs alone cannot show that a cluster is healthy',
  remedy:
    'Run the doctor on the cluster or on the node. Or export the cluster with "kubectl cluster-info dump -A --output-directory dump", and pass that directory.',
}

/** The verdict is never "healthy". */
export async function diagnoseLogs(streams: readonly SavedStream[]): Promise<Diagnosis> {
  const examination = await examineStreams(streams)
  return redactedReport(diagnose([{ ...examination, notChecked: [lacksObjects, ...examination.notChecked], isIncomplete: true }]))
}

/** The objects show whether a node works, so the errors in the journals of an export are failures only on a node that is not ready. */
export async function examineLogs(streams: readonly SavedStream[], nodes: readonly Node[]): Promise<ClusterExamination> {
  if (streams.length === 0) return combined([])
  const unready = new Set(nodes.filter((node) => !isReady(node)).flatMap(({ metadata }) => metadata.name?.split('.')[0] ?? []))
  const counts = ({ isNamed, node = '' }: SavedStream): boolean => isNamed || unready.has(node.split('.')[0] ?? '')
  return examineStreams(streams.map((stream) => ({ ...stream, isBackground: !counts(stream) })))
}

async function examineStreams(streams: readonly SavedStream[]): Promise<ClusterExamination> {
  return { ...(await examine([plainLogs], streams)), signs: merged(streams.flatMap(signsOf)) }
}

/** A text does not show the present time, so none of its errors is known to be new. */
function signsOf({ source, container, program, writer, lines }: SavedStream): readonly Sign[] {
  const subject = { kind: fileKind, namespace: '', name: source }
  const origin = { subject, pods: [], container: container ?? program ?? (writer === 'application' ? undefined : writer), startedMs: 0 }
  return logSigns(digestOf(lines), origin, 0).map((sign) => ({ ...sign, isCurrent: false }))
}
