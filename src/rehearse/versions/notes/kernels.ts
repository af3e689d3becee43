/** Checks the notes that depend on a node's kernel and operating system. */
import { groupBy } from '../../../api/lists.js'
import { keyOf } from '../../../api/object.js'
import type { Node } from '../../../api/types/core-v1.js'
import { osLabel } from '../../../api/well-known.js'
import { someOf } from '../../phrases.js'
import { unproven } from '../result.js'
import { isProviderNode } from './installers.js'
import { type Finding, type Outcome, passed, type Upgrade, unchecked } from './note.js'
import { isBefore, numbersOf } from './numbers.js'

/** The first kernel that can mount cgroup v2. */
const cgroupV2Kernel = [4, 5]
/** The first kernel on which Kubernetes supports cgroup v2. */
const supportedKernel = [5, 8]
const nftablesKernel = [5, 13]
/** These releases boot with cgroup v1 unless the kernel's command line says otherwise. */
const cgroupV1Systems =
  /^(?:Amazon Linux 2|Ubuntu (?:1\d|20)|Debian GNU\/Linux (?:9|10)|(?:AlmaLinux|CentOS \w+|Oracle Linux Server|Red Hat Enterprise Linux|Rocky Linux) [78])\b/

type CgroupState = 'fine' | 'fails' | 'likely' | 'replaced' | 'allowed' | 'unknown'

export function checkCgroups(upgrade: Upgrade): Outcome {
  const nodes = groupBy(upgrade.nodes, (node) => cgroupStateOf(node, upgrade))
  const finding = (state: CgroupState, cause: string, reason: (names: string) => string, fix: string): Finding[] => {
    const names = nodes.get(state)?.map(keyOf)
    return names ? [{ subject: `kubelet (${cause})`, reason: reason(someOf(names)), fix }] : []
  }
  const refusal = 'From v1.35, the kubelet does not start on cgroup v1 by default.'
  const proven = (names: string): string => `The kernel or the kubelet's metrics show cgroup v1 on ${names}. ${refusal}`
  const remedy = "to cgroup v2 on Linux 5.8 or later, or set failCgroupV1: false in the kubelet's configuration."
  const incompatibilities = finding(
    'fails',
    'cgroup v1',
    proven,
    `Move the nodes ${remedy} If that is already set, or the upgrade replaces the nodes, accept this in the baseline.`,
  )
  const warnings = [
    ...finding(
      'replaced',
      'cgroup v1 in the node image',
      proven,
      "Check that the provider's new node image has cgroup v2, or allows v1.",
    ).map(unproven),
    ...finding(
      'likely',
      'probably cgroup v1',
      (names) => `The kernel or operating system of ${names} usually has cgroup v1. ${refusal}`,
      `If "stat -fc %T /sys/fs/cgroup" prints tmpfs on a node, move it ${remedy}`,
    ).map(unproven),
    ...finding(
      'allowed',
      'deprecated cgroup v1',
      (names) => `The kubelet may use cgroup v1 on ${names}, but the preflight checks of kubeadm reject it.`,
      'If you use kubeadm, pass --ignore-preflight-errors=SystemVerification.',
    ),
  ]
  if (nodes.size === 1 && nodes.has('fine')) return passed('Each node has cgroup v2, allows cgroup v1, or runs Windows.')
  return { incompatibilities, warnings, isUnchecked: nodes.size === 0 || nodes.has('unknown') }
}

function cgroupStateOf(node: Node, { kubeletConfigs, kubeletArguments }: Upgrade): CgroupState {
  const name = keyOf(node)
  const measured = kubeletConfigs.get(name)?.find(({ cgroupVersion }) => cgroupVersion)?.cgroupVersion
  if (measured === 2 || isWindows(node)) return 'fine'
  const isProven = measured === 1 || hasKernelBefore(node, cgroupV2Kernel)
  const isLikely = isProven || hasKernelBefore(node, supportedKernel) || cgroupV1Systems.test(node.status?.nodeInfo?.osImage ?? '')
  if (kubeletArguments.get(name)?.disabledFlags.includes('fail-cgroupv1')) return 'fine'
  // A running kubelet before v1.35 reports false as its default, so only the shared configuration shows the user's choice.
  if (kubeletConfigs.get(undefined)?.some(({ failCgroupV1 }) => failCgroupV1 === false)) return isLikely ? 'allowed' : 'fine'
  if (isProven) return isProviderNode(node) ? 'replaced' : 'fails'
  return isLikely ? 'likely' : 'unknown'
}

export function checkNftablesKernel({ nodes }: Upgrade): Outcome {
  const isRecent = (node: Node): boolean => isWindows(node) || (!!kernelOf(node) && !hasKernelBefore(node, nftablesKernel))
  return nodes.length > 0 && nodes.every(isRecent) ? passed('Each Linux node has a kernel that is recent enough.') : unchecked
}

export function isWindows({ metadata, status }: Node): boolean {
  return (status?.nodeInfo?.operatingSystem || metadata.labels?.[osLabel]) === 'windows'
}

function kernelOf({ status }: Node): number[] | undefined {
  return numbersOf(status?.nodeInfo?.kernelVersion)
}

function hasKernelBefore(node: Node, limit: readonly number[]): boolean {
  const kernel = kernelOf(node)
  return !!kernel && isBefore(kernel, limit)
}
