/**
 * Reports how a failing node differs from the nodes that work. A difference proves nothing, so the finding is a latent guess: it appears
 * only as the explanation of a failure, and only if no certain finding explains that failure.
 */
import { findCondition } from '../../../api/conditions.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { type Check, type Finding, withReason } from '../../findings/check.js'
import { isMessage } from '../../errors/components/messages.js'
import { failingLog } from '../../checks/application/containers.js'
import { nodesText } from '../../checks/node/nodes.js'
import { onNode } from '../../checks/node/on-node.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { machineSubject, specSubject, subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { podsText } from '../../objects/workloads.js'
import type { Hosts } from '../host.js'
import { readEach, unlessPartial } from '../per-host.js'
import { type Difference, differencesOf, isPrintable } from './compare.js'
import { type Source, sourcesOf } from './sources.js'
import { type SuspectNode, suspectsOf } from './suspects.js'

/** The number of peers whose kubelet or host is queried. */
const peersMax = 3
const inCauseMax = 2
const inEvidenceMax = 8
const isStatedFailure = (message: string): boolean => isMessage(message, 'runtimeDown', 'runtimeUnchecked', 'nodeShutdown')

export const nodeDifferences: Check<Hosts> = {
  id: 'node-differences',
  area: 'node',
  title: 'failing nodes whose versions or configuration differ from those of the nodes that work',
  explanation: {
    reads:
      "Nodes, pods and the kubelets' running configuration. On hosts, also the kubelet's files and flags, containerd's settings and sysctls.",
    manually: 'Run these commands for the failing node and for one that works, and compare the output.',
    commands: ['kubectl get node NODE -o wide', 'kubectl get --raw /api/v1/nodes/NODE/proxy/configz', 'cat /etc/containerd/config.toml'],
  },
  async run(hosts) {
    const { api } = hosts
    if (!api) return []
    const [nodes, pods] = await Promise.all([api.list(resources.nodes), api.list(resources.pods)])
    const sources = sourcesOf(api, hosts)
    const results = await Promise.all(suspectsOf(nodes, pods).map((suspect) => inspect(api, suspect, sources)))
    const findings = results.flatMap(({ finding }) => finding ?? [])
    const errors = results.flatMap((result) => result.errors)
    return unlessPartial(findings, errors)
  },
}

async function inspect(
  api: Snapshot,
  suspect: SuspectNode,
  sources: readonly Source[],
): Promise<{ finding?: Finding; errors: readonly Error[] }> {
  const comparisons = await Promise.all(sources.map((source) => compare(suspect, source)))
  const compared = new Set(comparisons.filter(({ differences }) => differences).map(({ source }) => source))
  const lines = comparisons.flatMap(({ source, differences = [] }) =>
    source.unless && compared.has(source.unless) ? [] : differences.map((difference) => differenceText(source, difference)),
  )
  const errors = comparisons.flatMap((comparison) => comparison.errors)
  return lines.length > 0 ? { finding: await findingOf(api, suspect, lines), errors } : { errors }
}

interface Comparison {
  readonly source: Source
  /** Absent if the source is unknown for the suspect, or for all peers. */
  readonly differences?: readonly Difference[]
  readonly errors: readonly Error[]
}

async function compare(suspect: SuspectNode, source: Source): Promise<Comparison> {
  const peers = suspect.peers.filter(source.covers).slice(0, source.isInNode ? undefined : peersMax)
  if (!source.covers(suspect.node) || peers.length === 0) return { source, errors: [] }
  const read = async (node: Node) => {
    const settings = await source.read(node)
    return settings ? [{ node, settings }] : []
  }
  const { values, errors } = await readEach([suspect.node, ...peers].map(read))
  const [own, ...others] = values.flat()
  return own?.node === suspect.node && others.length > 0 ? { source, differences: differencesOf(own, others), errors } : { source, errors }
}

function differenceText({ label, isInNode }: Source, { key, value, usual, peers }: Difference): string {
  const shown = (text: string | undefined, hidden: string) =>
    text === undefined ? 'not set' : isInNode || isPrintable(key, text) ? text : hidden
  return clipped(
    `${label} ${key} is ${shown(value, 'set')}, but ${shown(usual, value === undefined ? 'set' : 'has another value')} on ${nodesText(peers)}`,
  )
}

async function findingOf(api: Snapshot, { node, pods }: SuspectNode, lines: readonly string[]): Promise<Finding> {
  const { name = '' } = node.metadata
  const [pod, ...others] = pods
  const more = lines.length > inCauseMax ? `, and ${lines.length - inCauseMax} more` : ''
  const remedy = 'Unless the difference is intended, give the node the same settings and versions as the others.'
  const summary = `Node ${name} differs from the nodes ${pod ? 'on which the same pods work' : 'that are Ready'}`
  return {
    ...withReason(summary, lines.slice(0, inCauseMax).join('; ') + more),
    about: pod ? pods.map((each) => specSubject(subjectOf('Pod', each))) : [machineSubject(name)],
    // Repeat the failure here, because it becomes an effect, whose own evidence the report omits.
    evidence: [
      ...(pod
        ? [`the failure is confined to ${podsText([pod, ...others])} on ${name}`, ...(await symptomOf(api, pod))]
        : [clipped(`${name} is the only node that is not Ready: ${findCondition(node, 'Ready')?.message ?? 'it reports no reason'}`)]),
      ...lines.slice(inCauseMax, inCauseMax + inEvidenceMax),
    ],
    ...(pod
      ? {
          remedy: `${remedy} Otherwise, check the pod's events and log.`,
          commands: [sh`kubectl describe pod ${pod.metadata.name} -n ${pod.metadata.namespace}`],
        }
      : onNode(
          api,
          node,
          `${remedy} Otherwise, check that the host is running, and read its kubelet's log.`,
          'journalctl -u kubelet -n 50 --no-pager',
        )),
    confidence: 'likely',
    // A guess must not replace the failure that the kubelet states, so only list it alongside.
    ...(isStatedFailure(findCondition(node, 'Ready')?.message ?? '') ? { isObservation: true } : { isLatent: true }),
  }
}

/** Returns the pod's last log line, or else the reason that the kubelet gives. */
async function symptomOf(api: Snapshot, pod: Pod): Promise<readonly string[]> {
  const warning = api.eventsOf(subjectOf('Pod', pod)).find(({ type }) => type === 'Warning')
  const line = (await failingLog(api, pod)).at(-1) ?? warning?.message
  return line ? [clipped(`pod ${pod.metadata.namespace}/${pod.metadata.name}: ${line}`)] : []
}
