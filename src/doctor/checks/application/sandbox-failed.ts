import { isPodActive } from '../../../api/pods/pod-state.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { conditionAgeMs } from '../../objects/age.js'
import type { Advice, Check } from '../../findings/check.js'
import { matchesIn } from '../../errors/components/matches.js'
import { statementOf } from '../../errors/components/statement.js'
import { filled } from '../../errors/components/message.js'
import { isMessage, matchOf, messages } from '../../errors/components/messages.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { networkSubject, nodeSubject, subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { concluded, type Conclusion, podFindings, type PodProblem, quoted } from '../../findings/conclusion.js'
import { named } from '../../objects/lookups.js'
import { adviceOn, runtimeJournal } from '../node/on-node.js'

/** On a new node, network setup fails a few times before the network add-on runs. */
const graceMs = 30_000

/** Finds scheduled pods without a sandbox. They stay in ContainerCreating, and only an event shows the reason. */
export const sandboxFailed: Check = {
  id: 'sandbox-failed',
  area: 'application',
  title: 'pods whose sandbox cannot be created (network plugin, RuntimeClass, memory limit)',
  explanation: {
    reads: 'Pods and their events.',
    manually: 'Read the FailedCreatePodSandBox event, which has the error of the runtime or the network plugin.',
    commands: ['kubectl describe pod POD -n NAMESPACE'],
  },
  run(cluster) {
    const waiting = cluster.pods.filter((pod) => isPodActive(pod) && pod.status?.phase === 'Pending' && pod.spec?.nodeName)
    return podFindings(waiting.flatMap((pod) => problemOf(cluster, pod) ?? []))
  },
}

/** Classifies the messages of containerd, cri-dockerd, runc and libcni. */
function problemOf(cluster: Snapshot, pod: Pod): PodProblem | undefined {
  // Skip SandboxChanged, which the kubelet reports with every retry if the network plugin cannot remove the failed sandbox either.
  const events = cluster.eventsOf(subjectOf('Pod', pod)).filter(({ reason }) => reason !== 'SandboxChanged' && reason !== 'Scheduled')
  if (events[0]?.reason !== 'FailedCreatePodSandBox') return undefined
  const { message: error = '', count = 1 } = events[0]
  const lasting = events.map(({ message = '' }) => mistakeInSpec(message)).find(Boolean)
  const isConfirmed = lasting && (count > 1 || events.length > 1)
  if (!isConfirmed && conditionAgeMs(cluster.nowMs, pod, 'PodScheduled') <= graceMs) return undefined
  const node = pod.spec?.nodeName ?? ''
  const owner = cluster.ownerText(pod)
  const journal = adviceOn(cluster, node, "Read the container runtime's log.", runtimeJournal(named(cluster.known.nodes, node)))
  const inner = error.replace(/^.*(?:create pod sandbox: |unable to start container process: )/s, '')
  const { plugin, message: pluginError = '' } = matchOf('pluginFails', error) ?? {}
  if (!plugin && !/setup network for sandbox|pod network sandbox|[Nn]etworkPlugin cni failed/.test(error)) {
    const finding = concluded(
      `${owner} cannot start on node ${node}`,
      lasting ?? { why: '', message: quoted(inner), ...withSandboxMessage(journal, error, node) },
    )
    return { ...finding, pod, key: `${owner} ${lasting?.why ?? inner}`, because: [nodeSubject(node)], observed: clipped(error) }
  }
  const conclusion = plugin
    ? { why: `network plugin ${plugin} failed`, message: quoted(pluginError), ...pluginAdvice(cluster, node, pluginError) }
    : {
        why: '',
        message: quoted(inner.replace(/^.*?(?: sandbox "?[\w-]+"?| set up pod "[^"]*" network): /, '')),
        ...(knownPluginAdvice(cluster, node, inner) ?? journal),
      }
  const because = [nodeSubject(node), networkSubject('PodNetwork', node), networkSubject('NetworkAgent', node)]
  return { ...concluded(`new pods cannot start on node ${node}`, conclusion), pod, key: node, because, observed: clipped(error) }
}

/** Recognizes the errors that time cannot heal, which need no grace period once a retry has confirmed them. */
function mistakeInSpec(error: string): Conclusion | undefined {
  if (/memory limit too low/.test(error))
    return {
      why: 'its memory limit is too low to create the pod sandbox',
      remedy: 'Raise resources.limits.memory. The container runtime itself uses a few MiB.',
    }
  const values = matchOf('runtimeHandler', error)
  return values && { why: filled(messages.runtimeHandler.cause, values), remedy: messages.runtimeHandler.remedy }
}

/** The table of components knows the mistakes of a node that keep every sandbox from starting. */
function withSandboxMessage(advice: Advice, error: string, node: string): Advice {
  const match = matchesIn([{ ms: 0, text: error }], 'kubelet').find(({ row }) => row.is === 'cause')
  if (!match) return advice
  const { cause, remedy } = statementOf(match, { who: 'the kubelet', component: 'kubelet', node })
  return { ...advice, explanation: `The error shows that ${cause}. ${remedy}` }
}

function pluginAdvice(cluster: Snapshot, node: string, error: string): Advice {
  const commands = [sh`kubectl get pods -A -o wide --field-selector spec.nodeName=${node}`]
  return knownPluginAdvice(cluster, node, error) ?? { remedy: messages.pluginFails.remedy, commands }
}

function knownPluginAdvice(cluster: Snapshot, node: string, error: string): Advice | undefined {
  const { bridge } = matchOf('staleBridge', error) ?? {}
  if (bridge) return adviceOn(cluster, node, messages.staleBridge.remedy, sh`ip link delete ${bridge}`)
  const known = (['subnetExhausted', 'pluginMissing', 'addressesExhausted', 'pluginVersion'] as const).find((id) => isMessage(error, id))
  return known && { remedy: messages[known].remedy }
}
