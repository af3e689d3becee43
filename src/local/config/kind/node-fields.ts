/** Converts one entry of `nodes` in a kind configuration. */
import { isIp, isPort } from '../../../api/validation/names.js'
import type { Taint } from '../../../api/types/core-v1.js'
import { isRecord } from '../../../base/record.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import { labelError, parseTaint } from '../layout/node-values.js'
import type { NodeSettings, PortMapping } from '../layout/settings.js'
import { simulatedKubeletFlags } from '../layout/simulated-kubelet.js'
import type { KindNode, KindPortMapping } from './config-file.js'
import { acceptedArgs } from './flags.js'
import { asInKind, noPrograms } from './impacts.js'
import { kubeadmDocument } from './kubeadm-fields.js'
import { mountOf, reviewSimulatedMount } from './mounts.js'
import { argsOf, mergedFields, type PatchedArg, type PatchField, pairsOf, replacingArg } from './patches.js'
import type { Review } from './review.js'
import { reviewWorkerFlag } from './simulated-workers.js'

export interface NodeEntry {
  readonly node: KindNode
  /** The entry's place in the file, such as nodes[0]. */
  readonly field: string
  /** The fields of the InitConfiguration or JoinConfiguration patches that apply to the node. */
  readonly patches: readonly PatchField[]
  /** Whether the node is a simulated worker, which has no kubelet and no files of its own. */
  readonly isSimulated: boolean
}

export async function nodeSettings({ node, field, patches, isSimulated }: NodeEntry, review: Review): Promise<NodeSettings> {
  const argPatches: PatchField[] = []
  const kubeadmPatches: PatchField[] = []
  let taints: Taint[] | undefined
  for (const patch of mergedFields(patches, review)) {
    if (patch.path === 'nodeRegistration.kubeletExtraArgs') argPatches.push(patch)
    else if (patch.path === 'nodeRegistration.taints') taints = taintsOf(patch, review)
    else kubeadmPatches.push(patch)
  }
  const kubeadm = kubeadmDocument(kubeadmPatches, review)
  const args = argsOf(argPatches, review)
  if (review.hasEngine) args.push(...removedProviderId(argPatches, args))
  const named = (name: string): PatchedArg[] => args.filter((arg) => arg.name === name)
  const flagged = named('register-with-taints').flatMap((arg) => itemsOf(arg).flatMap((text) => taintOf(text, arg.field, review)))
  if (flagged.length > 0) taints = [...(taints ?? []), ...flagged]
  const labels = labelsOf(node, field, named('node-labels'), review)
  const others = args.filter(({ name }) => name !== 'node-labels' && name !== 'register-with-taints')
  review.kubeletArgs.set(field, others)
  const mounts = (node.extraMounts ?? []).flatMap((mount, index) => {
    const place = `${field}.extraMounts[${index}]`
    return isSimulated ? reviewSimulatedMount(mount, place, review) : mountOf(mount, place, review)
  })
  const ports = (node.extraPortMappings ?? []).flatMap((mapping, index) => portOf(mapping, `${field}.extraPortMappings[${index}]`, review))
  const kubeletArgs = await acceptedArgs('kubelet', isSimulated ? await simulatedArgs(others, review) : others, review)
  return {
    ...(Object.keys(labels).length > 0 ? { labels } : {}),
    ...(taints ? { taints } : {}),
    ...(isSimulated ? capacityOf(others) : {}),
    ...(kubeletArgs.length > 0 ? { kubeletArgs } : {}),
    ...(kubeadm ? { kubeadm } : {}),
    ...(mounts.length > 0 ? { mounts } : {}),
    ...(ports.length > 0 ? { ports } : {}),
  }
}

/** If a patch removes kind's own --provider-id, an empty value replaces the lab's. */
function removedProviderId(patches: readonly PatchField[], args: readonly PatchedArg[]): PatchedArg[] {
  const name = 'provider-id'
  const patch = patches.findLast(({ value }) => pairsOf(value)?.some(([each]) => each === name))
  return patch && !args.some((arg) => arg.name === name) ? [{ name, value: '', field: `${patch.field}.${name}` }] : []
}

function itemsOf({ value }: PatchedArg): string[] {
  return value.split(',').flatMap((item) => item.trim() || [])
}

function labelsOf({ labels = {} }: KindNode, field: string, args: readonly PatchedArg[], review: Review): Record<string, string> {
  const replacing = replacingArg(args, 'node-labels')
  if (replacing && Object.keys(labels).length > 0)
    review.ignore(`${field}.labels`, `as in kind, ${replacing.field} replaces them`, asInKind)
  const given = [
    ...Object.entries(replacing ? {} : labels).map(([key, value]) => ({ key, value, field: `${field}.labels` })),
    ...args.flatMap((arg) =>
      itemsOf(arg).map((item) => ({ key: item.replace(/=.*/s, ''), value: item.replace(/^[^=]*=?/, ''), field: arg.field })),
    ),
  ]
  return Object.fromEntries(
    given.flatMap(({ key, value, field: place }) => {
      const error = labelError(key, value)
      return error === undefined ? [[key, value] as const] : review.reject(place, error)
    }),
  )
}

function taintsOf({ value, field }: PatchField, review: Review): Taint[] {
  if (!Array.isArray(value) || !value.every(isRecord)) return review.reject(field, 'must list objects with a key and an effect')
  return value.flatMap(({ key, value: text, effect }) => taintOf(`${key ?? ''}=${text ?? ''}:${effect}`, field, review))
}

function taintOf(text: string, field: string, review: Review): Taint | [] {
  return parseTaint(text) ?? review.reject(field, `${JSON.stringify(text)} is not a taint such as dedicated=gpu:NoSchedule`)
}

const isMaxPods = ({ name, value }: PatchedArg): boolean => name === 'max-pods' && /^\d+$/.test(value)

/** Returns the flags that a simulated worker stores. It stores max-pods as its capacity instead. */
async function simulatedArgs(args: readonly PatchedArg[], review: Review): Promise<PatchedArg[]> {
  for (const arg of args) if (!simulatedKubeletFlags.has(arg.name) && !isMaxPods(arg)) await reviewWorkerFlag(arg, review)
  return args.filter(({ name }) => simulatedKubeletFlags.has(name))
}

function capacityOf(args: readonly PatchedArg[]): Pick<NodeSettings, 'capacity'> {
  const pods = args.findLast(isMaxPods)?.value
  return pods === undefined ? {} : { capacity: { pods } }
}

function portOf(mapping: KindPortMapping, field: string, review: Review): PortMapping | [] {
  // kind listens on every address by default. Quorate does so only on request.
  const { containerPort = 0, hostPort = 0, listenAddress } = mapping
  const protocol = mapping.protocol?.toLowerCase() || 'tcp'
  const address = listenAddress || '127.0.0.1'
  if (!isPort(containerPort) || hostPort < -1 || hostPort > 65_535) return review.reject(field, 'ports must be between 1 and 65535')
  if (!isIp(address)) return review.reject(`${field}.listenAddress`, 'must be an IP address')
  if (protocol !== 'tcp' && protocol !== 'udp' && protocol !== 'sctp') return review.reject(`${field}.protocol`, 'must be TCP, UDP or SCTP')
  if (review.runtime === 'sim')
    return review.ignore(field, 'simulated pods do not listen on ports. Use a lab (--driver docker) or --runtime cri', noPrograms)
  if (review.hasEngine) {
    const published = { address, hostPort: Math.max(hostPort, 0), nodePort: containerPort }
    return protocol === 'tcp' ? published : { ...published, protocol }
  }
  if (protocol !== 'tcp') return review.ignore(field, 'only TCP ports are forwarded. Use --driver docker', changesResult)
  return hostPort > 0
    ? { address, hostPort, nodePort: containerPort }
    : review.ignore(field, 'a random port is not supported. Specify a hostPort, or use --driver docker', changesResult)
}
