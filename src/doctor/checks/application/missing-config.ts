import { initAndRegularContainers } from '../../../api/pods/containers.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import { blockedBySimulationAdvice, isSimulatedPod } from '../../../api/simulation.js'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { ignoredReferenceReason, rootCaConfigMap, withoutSimulationAdvice } from '../../../kubelet/volumes/missing-reference.js'
import { environmentNeeds, type Need, volumeNeeds } from '../../../kubelet/volumes/references.js'
import { ageMs } from '../../objects/age.js'
import type { Advice, Check, Finding } from '../../findings/check.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { controllerManagerSubjects, subjectOf, subjectText } from '../../objects/subject.js'
import { andMore, clipped } from '../../objects/text.js'
import { nearestWord } from '../../objects/typos.js'
import { grouped, podsText, statusesOf } from '../../objects/workloads.js'
import { concluded, type Conclusion } from '../../findings/conclusion.js'
import { inNamespace, named } from '../../objects/lookups.js'

const configError = 'CreateContainerConfigError'
/** Objects that are applied together arrive in any order, and some controllers create a Secret only after they start. */
const youngMs = 30_000
const ownersMax = 3

const kinds = {
  secret: { title: 'Secret', resource: resources.secrets, word: /secret/i },
  configmap: { title: 'ConfigMap', resource: resources.configMaps, word: /config[-_]?map/i },
} as const

/** `keys` has all keys that the pod needs from the object. */
interface Missing extends Need {
  readonly pod: Pod
  /** The missing key. Absent if the whole object is missing. */
  readonly key?: string
  /** The keys that the object is known to have, if one is missing. */
  readonly present?: readonly string[]
}

/** Finds pods that wait for a missing ConfigMap, Secret or key. Each missing item is one finding, however many pods need it. */
export const missingConfig: Check = {
  id: 'missing-config',
  area: 'application',
  title: 'pods that reference a missing ConfigMap, Secret or key',
  explanation: {
    reads: 'Pods, their events, ConfigMaps and the names of Secrets.',
    manually: "Compare the names and keys in the pod's env, envFrom and volumes with the objects in its namespace.",
    commands: ['kubectl describe pod POD -n NAMESPACE', 'kubectl get configmaps,secrets -n NAMESPACE'],
  },
  async run(cluster) {
    const completed = cluster.pods.filter(({ status }) => status?.phase === 'Succeeded')
    const pods = cluster.pods.filter((pod) => isPodActive(pod) && isBlocked(cluster, pod, completed))
    const missing = (await Promise.all(pods.flatMap((pod) => needsOf(pod).map((need) => missingOf(cluster, need))))).flat()
    const groups = grouped(missing, ({ pod, kind, name, key }) => `${kind} ${pod.metadata.namespace} ${name} ${key}`)
    return Promise.all(groups.map((group) => findingOf(cluster, group)))
  },
}

function isBlocked({ nowMs, eventsOf }: Snapshot, pod: Pod, completed: readonly Pod[]): boolean {
  if (eventsOf(subjectOf('Pod', pod)).some(({ reason }) => reason === ignoredReferenceReason)) return false
  // The kubelet reports this error itself, so there is no reason to wait.
  if (statusesOf(pod).some(({ state }) => state?.waiting?.reason === configError)) return true
  if (pod.status?.phase !== 'Pending') return false
  // Do not wait for a simulated Job that has completed, because it writes nothing later either.
  return ageMs(nowMs, pod) >= youngMs || needsOf(pod).some((need) => simulatedWriter(completed, need))
}

/** Finds a started, simulated pod whose command line or environment names the object together with its kind, as in `--secret-name=cert`. */
function simulatedWriter(pods: readonly Pod[], { pod, kind, name }: Missing): Pod | undefined {
  const namesIt = (setting: string): boolean => kinds[kind].word.test(setting) && setting.split(/[\s=,"']/).includes(name)
  const writes = ({ command = [], args = [], env = [] }: Container): boolean =>
    namesIt([...command, ...args].join(' ')) || env.some((each) => namesIt(`${each.name}=${each.value ?? ''}`))
  const started = inNamespace(pods, pod.metadata.namespace).filter(({ status }) => status?.phase !== 'Pending')
  return started.findLast((each) => isSimulatedPod(each, undefined) && initAndRegularContainers(each.spec).some(writes))
}

/** Returns one entry for each object that the pod needs. Like the kubelet, it leaves out the volumes that no container uses. */
function needsOf(pod: Pod): readonly Missing[] {
  const all = initAndRegularContainers(pod.spec)
  const used = new Set(all.flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name)))
  const needs: readonly Need[] = [...volumeNeeds(pod).filter(({ volume }) => used.has(volume)), ...all.flatMap(environmentNeeds)]
  const byObject = grouped(needs, ({ kind, name }) => `${kind} ${name}`)
  return byObject.map((same) => ({ ...same[0], pod, keys: [...new Set(same.flatMap(({ keys }) => keys))] }))
}

/** Relies on the kubelet's errors wherever the object is unknown, and always for the keys of a Secret, whose contents are not read. */
async function missingOf(cluster: Snapshot, need: Missing): Promise<readonly Missing[]> {
  const { pod, kind, name, keys } = need
  const { namespace = '' } = pod.metadata
  const errors = kubeletMessages(cluster, pod)
  const listed = await unlessFailed(cluster.metadata(kinds[kind].resource))
  // The user may be able to list only the selected namespace.
  const isKnown = listed !== undefined && (cluster.namespace ?? namespace) === namespace
  if (!named(listed, name, namespace) && (isKnown || errors.some((line) => line.includes(`"${name}" not found`)))) return [need]
  if (keys.length === 0) return []
  const map = kind === 'configmap' ? named(await unlessFailed(cluster.list(resources.configMaps)), name, namespace) : undefined
  const present =
    kind === 'secret' && listed ? await cluster.secretKeys(namespace, name) : Object.keys({ ...map?.data, ...map?.binaryData })
  const reportsMissing = (line: string, key: string): boolean =>
    line.endsWith(`couldn't find key ${key} in ${kinds[kind].title} ${namespace}/${name}`) ||
    line.endsWith(`references non-existent ${kind === 'secret' ? kind : 'config'} key: ${key}`)
  const absent = keys.filter((key) => (map ? !present.includes(key) : errors.some((line) => reportsMissing(line, key))))
  return absent.map((key) => ({ ...need, key, present }))
}

/** Returns the kubelet's messages about the pod, newest first. */
function kubeletMessages(cluster: Snapshot, pod: Pod): readonly string[] {
  const waiting = statusesOf(pod).flatMap(({ name, state }) =>
    state?.waiting?.reason === configError ? [`container ${name} is waiting: ${configError}: ${state.waiting.message ?? ''}`] : [],
  )
  const mounts = cluster.eventsOf(subjectOf('Pod', pod)).filter(({ reason }) => reason === 'FailedMount')
  return [...waiting, ...mounts.flatMap(({ message }) => (message ? [`FailedMount: ${withoutSimulationAdvice(message)}`] : []))]
}

async function findingOf(cluster: Snapshot, [first, ...others]: readonly [Missing, ...Missing[]]): Promise<Finding> {
  const { pod, kind, name, key, present } = first
  const pods = [pod, ...others.map((each) => each.pod)] as const
  const object = { ...subjectOf(kinds[kind].title, pod), name }
  const owners = [...new Set(pods.map(cluster.ownerText))]
  const who = owners.slice(0, ownersMax).join(', ') + andMore(owners, ownersMax)
  const lack = key === undefined ? 'does not exist' : `has no key ${key}${present?.length ? '' : ' in its data'}`
  return {
    ...concluded(`${subjectText(object)} ${lack}, so ${who} cannot start`, await conclusionOf(cluster, first)),
    mentions: [{ role: 'secret-or-config-map', text: name }],
    about: pods.map((each) => subjectOf('Pod', each)),
    because: name === rootCaConfigMap ? controllerManagerSubjects : [object],
    evidence: [`${podsText(pods)} cannot start`, ...kubeletMessages(cluster, pod).slice(0, 2).map(clipped)],
    // Report only a risk until a pod is scheduled, because the missing object blocks nothing before that.
    ...(pods.every(({ spec }) => !spec?.nodeName) ? { isRisk: true } : {}),
  }
}

/** Names a near miss, or the simulated pod that was to write the object. */
async function conclusionOf(cluster: Snapshot, missing: Missing): Promise<Conclusion> {
  const { pod, name, present } = missing
  const usual = { why: (await nearMiss(cluster, missing)) ?? '', ...adviceOf(missing) }
  if (usual.why || name === rootCaConfigMap || present?.length) return usual
  const writer = simulatedWriter(cluster.pods, missing)
  if (writer) {
    const why = `${cluster.ownerText(writer)} names it, but is simulated and runs no code`
    return { ...usual, why, remedy: `Write the missing data yourself. ${blockedBySimulationAdvice}` }
  }
  if (!isSimulatedPod(pod, named(cluster.known.nodes, pod.spec?.nodeName))) return usual
  // Mention the simulation even without a writer, because Helm deletes the Jobs of its hooks when they have completed.
  const doubt = 'Pods are simulated here, so a Job or controller that should write it never does.'
  return { ...usual, remedy: `${usual.remedy} ${doubt} ${blockedBySimulationAdvice}` }
}

/** Returns a clause about the existing key or object with the most similar name. */
async function nearMiss(cluster: Snapshot, { pod, kind, name, key, present = [] }: Missing): Promise<string | undefined> {
  const neighbors = inNamespace(await unlessFailed(cluster.metadata(kinds[kind].resource)), pod.metadata.namespace)
  const near = nearestWord(key ?? name, key ? present : neighbors.map(({ metadata }) => metadata.name ?? ''))
  if (!near) return undefined
  if (key) return `the closest key is ${near}`
  const volume = volumeNeeds(pod).find((need) => need.kind === kind && need.name === name)?.volume
  const certificate = named(neighbors, near, pod.metadata.namespace)?.metadata.annotations?.['cert-manager.io/certificate-name']
  const user = volume ? `volume ${volume}` : 'environment'
  return `the name in its ${user} is similar to ${kinds[kind].title} ${near}${certificate ? `, the secretName of Certificate ${certificate}` : ''}`
}

function adviceOf({ pod, kind, name, key, keys, present = [] }: Missing): Advice {
  const { namespace } = pod.metadata
  if (name === rootCaConfigMap)
    return { remedy: 'Check that kube-controller-manager is running. It creates this ConfigMap in every namespace.' }
  if (key !== undefined) {
    const known = present.length > 0 ? `Its keys are ${clipped(present.join(', '))}. ` : ''
    const patch = JSON.stringify({ [kind === 'secret' ? 'stringData' : 'data']: { [key]: 'VALUE' } })
    return {
      remedy: `${known}Correct the key in the pod spec, or add the key with your value in place of VALUE.`,
      commands: [sh`kubectl patch ${kind} ${name} -n ${namespace} -p ${patch}`],
    }
  }
  const literals = (keys.length > 0 ? keys : ['KEY']).map((each) => sh`--from-literal=${each}=VALUE`)
  return {
    remedy: 'Correct the name in the pod spec, or create the missing object with your data.',
    commands: [[sh`kubectl create ${kind === 'secret' ? ['secret', 'generic'] : kind} ${name} -n ${namespace}`, ...literals].join(' ')],
  }
}
