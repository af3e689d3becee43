/** Reviews the kubelet settings that do not reach simulated workers, which share one process in place of kubelets. */
import { isDeepStrictEqual } from 'node:util'
import { isRecord } from '../../../base/record.js'
import { checkArgs } from '../../../component-base/components/check-args.js'
import { changesResult, debugging, type Impact } from '../../../component-base/ignored/ignored-settings.js'
import { flagDocuments } from '../../../components/kubelet/config-sources.js'
import { ignoredKubeletFields } from '../../../components/kubelet/ignored-fields.js'
import { simulatedKubeletFields } from '../layout/simulated-kubelet.js'
import { withoutContainers } from './container-fields.js'
import { obstacleOf } from './flags.js'
import { noPrograms, onlySetup } from './impacts.js'
import type { PatchedArg, PatchField } from './patches.js'
import type { Review } from './review.js'

const reason = 'a simulated worker has no kubelet of its own. Use a lab (--driver docker) or --runtime cri'

const harmlessFields = new Map<string, Impact>([
  ['logging', debugging],
  ['fileCheckFrequency', noPrograms],
  ['rotateCertificates', onlySetup],
  ['serverTLSBootstrap', onlySetup],
  // The review of the other kubelets reports each gate that differs from its default.
  ['featureGates', { changesNoResult: 'the gates have their defaults' }],
])

/** The values that describe simulated workers. */
const actualFields: Readonly<Record<string, unknown>> = {
  enableServer: true,
  enableDebuggingHandlers: true,
  registerNode: true,
  authentication: { anonymous: { enabled: false }, webhook: { enabled: true }, x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' } },
  authorization: { mode: 'Webhook' },
}

/** Reports the fields of the KubeletConfiguration that only the control plane nodes get. */
export function reviewWorkerFields(fields: readonly PatchField[], review: Review): void {
  for (const { field, path, value } of fields)
    if (review.applied.has(field) && !simulatedKubeletFields.has(path) && !isPartOf(value, actualFields[path]))
      review.ignore(`${field} (on the workers)`, reason, harmlessFields.get(path) ?? changesResult)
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
  if (isPartOf(value, actualFields[path])) return { changesNoResult: 'simulated workers behave that way' }
  const [ignored] = ignoredKubeletFields({ [path]: value })
  return (withoutContainers(path, review) ?? ignored)?.impact ?? harmlessFields.get(path) ?? changesResult
}

/** Returns whether every value that `part` sets is the same in `whole`. */
function isPartOf(part: unknown, whole: unknown): boolean {
  if (!isRecord(part) || !isRecord(whole)) return isDeepStrictEqual(part, whole)
  return Object.entries(part).every(([key, member]) => isPartOf(member, whole[key]))
}
