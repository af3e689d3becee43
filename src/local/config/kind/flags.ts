/** Decides which additional flags of a kind configuration a component gets. */
import { checkArgs } from '../../../component-base/components/check-args.js'
import { privilegedAddOns } from '../../../component-base/ignored/ignored-flags.js'
import { flagDocuments } from '../../../components/kubelet/config-sources.js'
import { runtimeFields } from '../../../components/kubelet/supported-fields.js'
import type { Arg } from '../layout/settings.js'
import type { PatchedArg } from './patches.js'
import type { Review } from './review.js'

/** Quorate's other files depend on these flags. */
const reserved = new Set([
  'advertise-address',
  'secure-port',
  'etcd-servers',
  'service-cluster-ip-range',
  'cluster-cidr',
  'kubeconfig',
  'config-dir',
  'bootstrap-kubeconfig',
  'hostname-override',
  'node-ip',
  'address',
  'port',
  'healthz-port',
  'root-dir',
  'container-runtime-endpoint',
  'cgroup-driver',
  'cgroup-root',
  'pod-manifest-path',
])

/** Each item of these flags stands alone, and the flags can be repeated. */
const lists = new Set(['feature-gates', 'runtime-config'])

export const noRuntime = 'it has an effect only on pods that run in containers. Use a lab (--driver docker) or --runtime cri'

/** Returns whether a supported field of the KubeletConfiguration has no effect on the nodes of this runtime. */
export function needsContainers(field: string, { runtime }: Review): boolean {
  if (field === 'allowedUnsafeSysctls') return runtime === 'process'
  return runtimeFields.has(field) && (runtime === 'sim' || (runtime === 'process' && field !== 'podLogsDir'))
}

/** Returns the flags that the component accepts. A flag that Quorate lacks is ignored, and an invalid combination is an error. */
export async function acceptedArgs(component: string, given: readonly PatchedArg[], review: Review): Promise<Arg[]> {
  const items = given.flatMap((arg) => (lists.has(arg.name) ? arg.value.split(',').map((value) => ({ ...arg, value })) : arg))
  const accepted: PatchedArg[] = []
  for (const arg of items) {
    const reason = await reasonToIgnore(component, arg, review)
    if (reason === undefined) accepted.push(arg)
    else review.ignore(arg.field, reason)
  }
  if (review.isUpstream(component)) for (const { field } of accepted) review.applied.add(field)
  else if (accepted.length > 0) await reviewTogether(component, accepted, review)
  return accepted.map(({ name, value }) => ({ name, value }))
}

async function reviewTogether(component: string, args: readonly PatchedArg[], review: Review): Promise<void> {
  const { errors, ignored, flags, definitions } = await checkArgs(component, args)
  for (const error of errors) review.reject(`the flags of ${component}`, error)
  if (errors.length > 0) return
  const needRuntime = (component === 'kubelet' ? flagDocuments(flags, definitions) : []).flatMap(({ flag, document }) =>
    Object.keys(document).some((field) => needsContainers(field, review)) ? { setting: `--${flag}`, reason: noRuntime } : [],
  )
  const [exception] = review.capabilities.containers ? privilegedAddOns(flags) : []
  for (const { name, value, field } of args) {
    const found = [...ignored, ...needRuntime].find(({ setting }) => setting === `--${name}` || setting === `--${name}=${value}`)
    if (found) review.ignore(field, found.reason)
    else review.applied.add(field)
    if (exception && name === 'allow-privileged') review.ignore(`${field} (for the add-ons)`, exception.reason)
  }
}

async function reasonToIgnore(component: string, arg: Arg, review: Review): Promise<string | undefined> {
  if (reserved.has(arg.name) || (component === 'kubelet' && arg.name === 'config')) return 'Quorate sets this flag itself'
  if (arg.name === 'bind-address' && !review.capabilities.hosts) return "it would open the component to this machine's network"
  if (review.isUpstream(component)) return undefined
  const { errors, flags } = await checkArgs(component, [arg])
  // Other flags may be valid only together, such as those of OIDC, so only their syntax is checked alone.
  return lists.has(arg.name) || !flags.has(arg.name) ? errors[0] : undefined
}
