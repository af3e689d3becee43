import { type Cidr, contains, overlap, parseCidr, parseIp } from '../../../../api/ip.js'
import { internalIps } from '../../../../api/node-addresses.js'
import type { Node } from '../../../../api/types/core-v1.js'
import { sh } from '../../../../base/shell-word.js'
import { targetNode } from '../../../../controllers/daemonset/daemon-pods.js'
import { ageMs } from '../../../objects/age.js'
import type { Check } from '../../../findings/check.js'
import { lastResort } from '../../../objects/kubectl.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { controllerManagerSubjects, nodeSubject, subjectOf } from '../../../objects/subject.js'
import type { Conclusion, Mistake } from '../../../findings/conclusion.js'
import { flagsOf, staticPods } from '../../control-plane/components.js'
import { nodesText } from '../../node/nodes.js'
import { adviceOn } from '../../node/on-node.js'
import { addonsOf, affectedBy, usesPodCidr } from './addons.js'

const allocationMs = 15_000

interface Range {
  readonly node: Node
  readonly text: string
  readonly cidr: Cidr
}

/** Only some network add-ons use `spec.podCIDR`, so only the nodes that run one of them are checked. */
export const podCidrs: Check = {
  id: 'pod-cidrs',
  area: 'network',
  title: 'nodes whose pod CIDR is missing or overlaps another network',
  explanation: {
    reads: 'Nodes and the address ranges of the cluster.',
    manually: 'Check that each node has a pod CIDR that overlaps neither the Service range nor the addresses of the nodes.',
    commands: ['kubectl get nodes -o custom-columns=NAME:.metadata.name,CIDR:.spec.podCIDR', 'kubectl get servicecidrs'],
  },
  async run(cluster) {
    const addon = (await addonsOf(cluster, 'network')).find(usesPodCidr)
    if (!addon) return []
    const served = new Set(addon.pods.map(targetNode))
    const nodes = cluster.nodes.filter(({ metadata }) => served.has(metadata.name))
    const ranges = nodes.flatMap((node) =>
      (node.spec?.podCIDRs ?? []).flatMap((text) => [parseCidr(text) ?? []].flat().map((cidr) => ({ node, text, cidr }))),
    )
    const without = nodes.filter((node) => !node.spec?.podCIDR && ageMs(cluster.nowMs, node) > allocationMs)
    const names = new Set(without.map(({ metadata }) => metadata.name))
    const stranded = addon.pods.filter((pod) => names.has(targetNode(pod)))
    const conflicts = [...overlapping(cluster, ranges), ...coveringOthers(cluster, nodes, ranges).slice(0, 1)]
    const others = addon.pods.filter((pod) => !names.has(targetNode(pod)))
    const findings = conflicts.map((conflict) => ({ ...conflict, about: affectedBy(addon, others) }))
    if (without.length === 0) return findings
    const { why, ...advice } = unassigned(cluster, without, ranges)
    const cause = `${nodesText(without)} ${without.length === 1 ? 'has' : 'have'} no pod CIDR: ${why}`
    const evidence = [`${addon.subject.name} takes the addresses of pods from spec.podCIDR`]
    return [{ ...advice, cause, evidence, about: affectedBy(addon, stranded) }, ...findings]
  },
}

function unassigned(cluster: Snapshot, nodes: readonly Node[], ranges: readonly Range[]): Conclusion {
  const [flags] = staticPods(cluster, 'kube-controller-manager').map(flagsOf)
  const events = cluster.eventsOf(nodeSubject(nodes[0]?.metadata.name))
  const whole = parseCidr(flags?.get('cluster-cidr')?.split(',')[0] ?? '')
  const taken = ranges.filter(({ cidr }) => whole && contains(whole, { family: cidr.family, value: cidr.first }))
  const isFull = whole && taken.reduce((sum, { cidr }) => sum + cidr.last - cidr.first + 1n, 0n) > whole.last - whole.first
  const manifest = 'in /etc/kubernetes/manifests/kube-controller-manager.yaml on every control plane node'
  if (flags && flags.get('allocate-node-cidrs') !== 'true')
    return {
      why: 'kube-controller-manager runs without --allocate-node-cidrs=true',
      remedy: `Set --allocate-node-cidrs=true, and set --cluster-cidr to the range of the pod network, ${manifest}.`,
    }
  if (isFull || events.some(({ reason }) => reason === 'CIDRNotAvailable'))
    return {
      why: `${['--cluster-cidr', flags?.get('cluster-cidr') ?? []].flat().join('=')} of kube-controller-manager is exhausted`,
      remedy: `Delete unused Nodes, or enlarge --cluster-cidr ${manifest} and in the configuration of kube-proxy and the pod network.`,
    }
  return {
    why: 'kube-controller-manager has not assigned one',
    because: controllerManagerSubjects,
    remedy: 'Check that kube-controller-manager runs with --allocate-node-cidrs=true and --cluster-cidr.',
  }
}

function overlapping(cluster: Snapshot, ranges: readonly Range[]): readonly Mistake[] {
  const sorted = ranges.toSorted((a, b) => a.cidr.family.localeCompare(b.cidr.family) || Number(a.cidr.first - b.cidr.first))
  return sorted.flatMap((range, at) => {
    const before = sorted[at - 1]
    if (!before || !overlap(before.cidr, range.cidr)) return []
    const isNewer = ageMs(cluster.nowMs, range.node) <= ageMs(cluster.nowMs, before.node)
    const [newer, older] = isNewer ? [range, before] : [before, range]
    const name = newer.node.metadata.name ?? ''
    const remedy = 'Drain and delete the newer Node, because its podCIDR cannot be changed. Then restart its kubelet to register it again.'
    const restart = adviceOn(cluster, name, remedy, 'systemctl restart kubelet')
    return {
      cause: `the pod CIDR ${newer.text} of Node ${name} overlaps ${older.text} of Node ${older.node.metadata.name}`,
      evidence: ['pods on both nodes can get the same address, and other nodes route it to only one of them'],
      remedy: restart.remedy,
      commands: [
        ...lastResort(subjectOf('Node', newer.node), sh`kubectl drain ${name} --ignore-daemonsets && kubectl delete node ${name}`),
        ...(restart.commands ?? []),
      ],
    }
  })
}

function coveringOthers(cluster: Snapshot, nodes: readonly Node[], ranges: readonly Range[]): readonly Mistake[] {
  const services = cluster.services.filter(({ metadata }) => ['kubernetes', 'kube-dns'].includes(metadata.name ?? ''))
  const owners = [
    ...nodes.map((node) => [`Node ${node.metadata.name}`, internalIps(node)[0]]),
    ...services.map(({ metadata, spec }) => [`Service ${metadata.namespace}/${metadata.name}`, spec?.clusterIP]),
  ]
  return owners.flatMap(([owner, address = '']) => {
    const ip = parseIp(address)
    const range = ip && ranges.find(({ cidr }) => contains(cidr, ip))
    if (!range) return []
    return {
      cause: `the pod CIDR ${range.text} of Node ${range.node.metadata.name} contains the address ${address} of ${owner}`,
      evidence: ['the routes to those pods capture the traffic for that address'],
      remedy: 'Recreate the cluster with a pod network that overlaps neither the network of the nodes nor the Service range.',
    }
  })
}
