/** Reviews the kubelet settings that do not reach simulated workers, which share one process in place of kubelets. */
import { isDeepStrictEqual } from 'node:util'
import { isRecord } from '../../../base/record.js'
import { checkArgs } from '../../../component-base/components/check-args.js'
import { changesResult, debugging, type Impact } from '../../../component-base/ignored/ignored-settings.js'
import { flagDocuments } from '../../../components/kubelet/config-sources.js'
import { ignoredKubeletFields } from '../../../components/kubelet/ignored-fields.js'
import { supportedFields } from '../../../components/kubelet/supported-fields.js'
import type { ClusterSettings } from '../layout/settings.js'
import { simulatedKubeletFields, workerResources } from '../layout/simulated-kubelet.js'
import { isDefaultValue, withoutContainers } from './container-fields.js'
import { obstacleOf } from './flags.js'
import { noPrograms, onlySetup } from './impacts.js'
import type { PatchedArg, PatchField } from './patches.js'
import type { PlacedNode } from './real-node.js'
import type { Review } from './review.js'

const reason = 'a simulated worker has no kubelet of its own. Use a lab (--driver docker) or --runtime cri'

const asRequested: Impact = { changesNoResult: 'simulated workers behave that way' }

const harmlessFields = new Map<string, Impact>([
  ['logging', debugging],
  ['fileCheckFrequency', noPrograms],
  ['rotateCertificates', onlySetup],
  // The review of the other kubelets reports each gate that differs from its default.
  ['featureGates', { changesNoResult: 'the gates have their defaults' }],
])

/** The values that describe simulated workers, in addition to the defaults. */
const actualFields: Readonly<Record<string, unknown>> = {
  authentication: { anonymous: { enabled: false }, webhook: { enabled: true }, x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' } },
  authorization: { mode: 'Webhook' },
}

/** Reports the fields of the KubeletConfiguration that only the control plane nodes get. */
export function reviewWorkerFields(fields: readonly PatchField[], review: Review): void {
  for (const { field, path, value } of fields)
    if (review.applied.has(field) && supportedFields.has(path) && !simulatedKubeletFields.has(path) && !isActual(path, value))
      review.ignore(`${field} (on the workers)`, reason, harmlessFields.get(path) ?? changesResult)
}

/** Rejects reservations that leave a simulated worker nothing. A kubelet does not start with more reservations than capacity either. */
export function reviewWorkerResources(settings: ClusterSettings, workers: readonly PlacedNode[], review: Review): void {
  for (const worker of workers) {
    const { capacity, allocatable } = workerResources(settings, worker.settings)
    for (const resource of ['cpu', 'memory'].filter((name) => allocatable?.[name] === '0'))
      review.reject(worker.field, `the kubelet reserves all of the simulated worker's ${resource} (${capacity?.[resource]}). Reserve less`)
  }
}

/** Reports a kubelet flag of a simulated worker. */
export async function reviewWorkerFlag(arg: PatchedArg, review: Review): Promise<void> {
  for (const value of arg.name === 'feature-gates' ? arg.value.split(',') : [arg.value]) {
    const impact = await flagImpact({ ...arg, value }, review)
    review.ignore(arg.name === 'feature-gates' ? `${arg.field} (${value})` : arg.field, reason, impact)
  }
}

async function flagImpact(arg: PatchedArg, review: Review): Promise<Impact> {
  if (arg.name === 'v') return debugging
  const obstacle = await obstacleOf('kubelet', arg, review)
  if (obstacle) return obstacle.impact
  const { errors, flags, definitions } = await checkArgs('kubelet', [arg])
  const [given] = errors.length === 0 ? flagDocuments(flags, definitions) : []
  const [[path, value] = []] = Object.entries(given?.document ?? {})
  if (path === undefined) return changesResult
  if (isActual(path, value)) return asRequested
  const [ignored] = ignoredKubeletFields({ [path]: value })
  const explanation = withoutContainers(path, value, review) ?? ignored
  if (explanation) return explanation.impact
  return supportedFields.has(path) ? (harmlessFields.get(path) ?? changesResult) : asRequested
}

/** Returns whether simulated workers behave as the value asks. */
function isActual(path: string, value: unknown): boolean {
  return Object.hasOwn(actualFields, path) ? isPartOf(value, actualFields[path]) : isDefaultValue(path, value)
}

/** Returns whether every value that `part` sets is the same in `whole`. */
function isPartOf(part: unknown, whole: unknown): boolean {
  if (!isRecord(part) || !isRecord(whole)) return isDeepStrictEqual(part, whole)
  return Object.entries(part).every(([key, member]) => isPartOf(member, whole[key]))
}
