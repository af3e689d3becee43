import { isReady } from '../../../api/conditions.js'
import type { StatefulSet } from '../../../api/types/apps-v1.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { isHeadless } from '../../../controllers/common/service-pods.js'
import { selectsPod } from '../../../dependencies/graph.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { jsonPatch } from '../../objects/kubectl.js'
import type { ParsedLine } from '../../logs/facts.js'
import { gathered } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { specSubject, subjectOf, subjectText } from '../../objects/subject.js'
import { failingDigests } from '../application/containers.js'
import { failedPeerLookups, podNamesSubject } from '../application/failed-calls.js'
import { concluded, type Conclusion } from '../../findings/conclusion.js'
import { controlledBy, inNamespace, named } from '../../objects/lookups.js'
import { templatePod } from '../network/templates.js'

/** A StatefulSet is often applied shortly before its Service. */
const graceMs = 60_000
const peerFailure = /wait|time(?:d |-)?out|no such host|resolv|unknown ?host|not known|unreachable|quorum/i

/** Finds StatefulSet pods without DNS names. Many StatefulSets never use these names, so a log or a pod spec must mention one. */
export const statefulService: Check = {
  id: 'stateful-service',
  area: 'application',
  title: 'StatefulSets whose pods cannot be resolved because of their Service',
  explanation: {
    reads: 'StatefulSets, Services, pods and the logs of unready pods.',
    manually: 'Check that serviceName names a headless Service that selects the pods.',
    commands: ['kubectl get statefulsets,services -n NAMESPACE -o yaml'],
  },
  run: (cluster) => gathered(cluster.statefulSets.map((set) => findingOf(cluster, set))),
}

async function findingOf(cluster: Snapshot, set: StatefulSet): Promise<Finding | undefined> {
  const subject = subjectOf('StatefulSet', set)
  const pods = controlledBy(cluster.pods, set.metadata.uid)
  const nearby = inNamespace(cluster.services, subject.namespace)
  const service = named(cluster.services, set.spec?.serviceName, subject.namespace)
  let conclusion = service ? wrongService(set, service) : missingService(set, nearby)
  const unready = pods.find((pod) => !isReady(pod))
  if (!conclusion && service && unready) {
    const log = (await failingDigests(cluster, unready)).flatMap((digest) => digest.parsedLines())
    const order = awaitedPeer(set, pods, unready, log)
    if (order) return order
    conclusion = unpublishedPeers(set, service, unready, log)
  }
  if (!conclusion) return undefined
  const isSettled = pods.length > 0 && ageMs(cluster.nowMs, set) > graceMs
  return {
    ...concluded(`the pods of ${subjectText(subject)} have no DNS names`, conclusion),
    about: [podNamesSubject(subject.namespace, subject.name)],
    evidence: ['a pod gets its DNS name from the headless Service that serviceName names'],
    ...(isSettled && (!service || isHeadless(service)) && isAddressed(set, nearby, cluster.pods) ? {} : { isLatent: true }),
  }
}

/** Returns whether the variables or arguments of a pod in the namespace contain a name such as "db-0.peers". */
function isAddressed({ metadata, spec }: StatefulSet, services: readonly Service[], pods: readonly Pod[]): boolean {
  // A name such as "db-0.example.com" is not served by the cluster's DNS.
  const domains = new Set([spec?.serviceName, ...services.map((service) => service.metadata.name)])
  return inNamespace(pods, metadata.namespace)
    .flatMap((pod) => pod.spec?.containers ?? [])
    .flatMap(({ env, command, args }) => [...JSON.stringify([env, command, args]).matchAll(/([a-z0-9-]+)-\d+\.([a-z0-9-]+)/g)])
    .some(([, name, domain]) => name === metadata.name && domains.has(domain))
}

/** Returns a finding if a pod that is not ready logs the name of a peer that ordered startup has not created. */
function awaitedPeer({ metadata, spec }: StatefulSet, pods: readonly Pod[], unready: Pod, log: readonly ParsedLine[]): Finding | undefined {
  const { namespace = '', name = '' } = metadata
  const words = new Set(log.filter(({ text }) => peerFailure.test(text)).flatMap(({ text }) => text.split(/[^\w-]+/)))
  const peers = Array.from({ length: spec?.replicas ?? 1 }, (_, index) => `${name}-${index + (spec?.ordinals?.start ?? 0)}`)
  const peer = peers.find((each) => words.has(each) && !named(pods, each, namespace))
  if (!peer || spec?.podManagementPolicy === 'Parallel') return undefined
  return {
    cause: `StatefulSet ${namespace}/${name} cannot start: ${unready.metadata.name} waits for ${peer}, which podManagementPolicy OrderedReady creates only after ${unready.metadata.name} is ready`,
    about: [podNamesSubject(namespace, name), ...pods.map((pod) => specSubject(subjectOf('Pod', pod)))],
    evidence: ["the pod's log names a peer that does not exist yet"],
    remedy:
      'Recreate the StatefulSet with podManagementPolicy: Parallel. The field cannot be edited. Its Service also needs publishNotReadyAddresses: true.',
    confidence: 'likely',
    isLatent: true,
  }
}

function missingService(set: StatefulSet, services: readonly Service[]): Conclusion {
  const name = set.spec?.serviceName
  const why = name ? `its serviceName is ${name}, and no such Service exists` : 'it has no serviceName'
  const other = services.find((service) => isHeadless(service) && selectsPod(service, templatePod(set)))?.metadata.name
  if (!other) return { why, remedy: 'Create a Service with clusterIP: None that selects the pods. Name it after the serviceName.' }
  const remedy = sh`Recreate the StatefulSet and its pods with serviceName: ${other}. The field cannot be edited.`
  return { why: `${why} (the headless Service that selects them is ${other})`, remedy }
}

function wrongService(set: StatefulSet, service: Service): Conclusion | undefined {
  const which = `Service ${service.metadata.name}, its serviceName,`
  if (!isHeadless(service))
    return { why: `${which} is not headless`, remedy: 'Recreate the Service with clusterIP: None. The field cannot be edited.' }
  if (selectsPod(service, templatePod(set))) return undefined
  const value = set.spec?.selector.matchLabels ?? set.spec?.template.metadata?.labels
  const commands = [jsonPatch(subjectOf('Service', service), { op: 'add', path: '/spec/selector', value })]
  return { why: `${which} does not select them`, remedy: 'Set the selector to the labels of the pods.', commands }
}

function unpublishedPeers(set: StatefulSet, { metadata, spec }: Service, unready: Pod, log: readonly ParsedLine[]): Conclusion | undefined {
  if (spec?.publishNotReadyAddresses || !failedPeerLookups(unready, log).some(({ name }) => name === set.metadata.name)) return undefined
  return {
    why: `Service ${metadata.name} publishes only ready pods, and they must resolve each other to become ready`,
    remedy: 'Set publishNotReadyAddresses in the Service that serviceName names.',
    commands: [sh`kubectl patch service ${metadata.name} -n ${metadata.namespace} -p '{"spec":{"publishNotReadyAddresses":true}}'`],
  }
}
