/** Decides which additional flags of a kind configuration a component gets. */
import { isIP } from 'node:net'
import { removedGates } from '../../../api/removals/removals.js'
import { checkArgs } from '../../../component-base/components/check-args.js'
import { privilegedAddOns } from '../../../component-base/ignored/ignored-flags.js'
import { changesResult, type Explanation, tuning } from '../../../component-base/ignored/ignored-settings.js'
import { flagDocuments } from '../../../components/kubelet/config-sources.js'
import type { Arg } from '../layout/settings.js'
import { withoutContainers } from './container-fields.js'
import { gateImpact } from './gate-impact.js'
import { onlySetup, onPrograms } from './impacts.js'
import type { PatchedArg } from './patches.js'
import { plumbingImpact } from './plumbing.js'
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
  'root-dir',
  'pod-manifest-path',
])

/** They also depend on these flags, which connect the kubelet to its node. Each has its field of the KubeletConfiguration. */
const plumbing = new Map([
  ['healthz-port', 'healthzPort'],
  ['container-runtime-endpoint', 'containerRuntimeEndpoint'],
  ['cgroup-driver', 'cgroupDriver'],
  ['cgroup-root', 'cgroupRoot'],
])

/** Kubernetes has removed or hidden these tuning flags, which older files still have. */
const removedTuning = new Set(['concurrent-service-syncs', 'default-watch-cache-size', 'deployment-controller-sync-period'])

/** Each item of these flags stands alone, and the flags can be repeated. */
const lists = new Set(['feature-gates', 'runtime-config'])

/** Returns the flags that the component accepts. A flag that Quorate lacks is reported, and an invalid combination is an error. */
export async function acceptedArgs(component: string, given: readonly PatchedArg[], review: Review): Promise<Arg[]> {
  const items = given.flatMap((arg) => (lists.has(arg.name) ? arg.value.split(',').map((value) => ({ ...arg, value })) : arg))
  const accepted: PatchedArg[] = []
  for (const arg of items) {
    const obstacle = await obstacleOf(component, arg, review)
    if (obstacle) review.ignore(arg.field, obstacle.reason, obstacle.impact)
    else accepted.push(arg)
  }
  if (review.isUpstream(component)) for (const { field } of accepted) review.applied.add(field)
  const unusable = review.isUpstream(component) || accepted.length === 0 ? [] : await reviewTogether(component, accepted, review)
  // On a host, a component does not start with a flag that it cannot honor.
  return accepted.filter((arg) => !review.capabilities.hosts || !unusable.includes(arg)).map(({ name, value }) => ({ name, value }))
}

/** Returns the flags that the component parses but cannot honor. */
async function reviewTogether(component: string, args: readonly PatchedArg[], review: Review): Promise<PatchedArg[]> {
  const { errors, ignored, flags, definitions } = await checkArgs(component, args)
  for (const error of errors) review.reject(`the flags of ${component}`, error)
  if (errors.length > 0) return []
  const needRuntime = (component === 'kubelet' ? flagDocuments(flags, definitions) : []).flatMap(({ flag, document }) =>
    Object.entries(document)
      .flatMap(([field, value]) => withoutContainers(field, value, review) ?? [])
      .map((explanation) => ({ setting: `--${flag}`, ...explanation })),
  )
  const [exception] = review.capabilities.containers ? privilegedAddOns(flags) : []
  const unusable: PatchedArg[] = []
  for (const arg of args) {
    const { name, value, field } = arg
    const found = [...needRuntime, ...ignored].find(({ setting }) => setting === `--${name}` || setting === `--${name}=${value}`)
    if (found) review.ignore(field, found.reason, (name === 'feature-gates' && gateImpact(value)) || found.impact)
    else review.applied.add(field)
    if (found?.impact === changesResult) unusable.push(arg)
    if (exception && name === 'allow-privileged') review.ignore(`${field} (for the add-ons)`, exception.reason, exception.impact)
  }
  return unusable
}

/** Returns why the component cannot get a flag, or undefined if it can. */
export async function obstacleOf(component: string, arg: Arg, review: Review): Promise<Explanation | undefined> {
  const { name, value } = arg
  const impact = component === 'kubelet' && plumbingImpact(plumbing.get(name) ?? '', value, review)
  if (impact) return { reason: 'Quorate sets this flag itself', impact }
  if (reserved.has(name) || (component === 'kubelet' && name === 'config'))
    return { reason: 'Quorate sets this flag itself', impact: changesResult }
  if (name === 'bind-address' && !isIP(value)) return { reason: 'the value must be an IP address', impact: changesResult }
  if (name === 'bind-address' && !review.capabilities.hosts) {
    // Pods already reach the API server, and kind's other components listen on the loopback address.
    const isAsInKind = value === (component === 'kube-apiserver' ? '0.0.0.0' : '127.0.0.1')
    return {
      reason: "the component listens only on this machine's loopback address. Use a lab (--driver docker)",
      impact: isAsInKind ? onlySetup : onPrograms(review),
    }
  }
  if (review.isUpstream(component)) return undefined
  const { errors, flags } = await checkArgs(component, [arg])
  // Other flags may be valid only together, such as those of OIDC, so only their syntax is checked alone.
  const reason = lists.has(name) || !flags.has(name) ? errors[0] : undefined
  if (reason === undefined) return undefined
  const ofGate = name === 'feature-gates' && gateImpact(value)
  if (ofGate) return { reason: 'Kubernetes has removed this gate, and always behaves as its value asks', impact: ofGate }
  const removedIn = name === 'feature-gates' && removedGates.get(value.replace(/=.*/s, ''))
  if (removedIn) return { reason: `Kubernetes removed this gate in v1.${removedIn}, and does not start with it`, impact: changesResult }
  if (removedTuning.has(name)) return { reason: `Quorate's ${component} does not need this flag`, impact: tuning }
  return { reason, impact: changesResult }
}
