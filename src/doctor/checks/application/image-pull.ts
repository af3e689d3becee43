import type { Node, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check } from '../../findings/check.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { manifestSubjects, type PodContainer } from '../../objects/workloads.js'
import { concluded, type Conclusion, podFindings, type PodProblem } from '../../findings/conclusion.js'
import { named } from '../../objects/lookups.js'
import { failureDespiteLogin, pullFailure, pullSecretsOf, pullText, registryOf } from '../../errors/pull-failure.js'

const pullReason = /^(?:ErrImagePull|ImagePullBackOff|InvalidImageName|ErrImageNeverPull|ImageInspectError|RegistryUnavailable)$/

/** Finds images that cannot be pulled, and missing image pull Secrets, which are the usual cause with a private registry. */
export const imagePull: Check = {
  id: 'image-pull',
  area: 'application',
  title: 'containers whose image cannot be pulled',
  explanation: {
    reads: 'Pods, their events and the names of Secrets.',
    manually: "Find the container that waits with ErrImagePull or ImagePullBackOff. The Failed event has the registry's error.",
    commands: ['kubectl describe pod POD -n NAMESPACE'],
  },
  async run(cluster) {
    const waiting = cluster.containers.filter(({ status }) => pullReason.test(status?.state?.waiting?.reason ?? ''))
    const needsSecrets = waiting.some(({ pod }) => pullSecretsOf(pod).length > 0)
    const secrets = needsSecrets ? await unlessFailed(cluster.names(resources.secrets)) : undefined
    return podFindings(waiting.map((each) => problemOf(cluster, each, secrets)))
  },
}

function problemOf(cluster: Snapshot, { pod, container, status }: PodContainer, secrets: ReadonlySet<string> | undefined): PodProblem {
  const { image = '', imagePullPolicy } = container
  const { reason = '', message = '' } = status?.state?.waiting ?? {}
  const pull = cluster.eventsOf(subjectOf('Pod', pod)).find((event) => event.reason === 'Failed' && event.message?.includes('pull'))
  // Fall back on the event, because older kubelets do not repeat the error while they wait to try again.
  const error = message.includes(': ') || !pull?.message ? message : pull.message
  const missing = secrets && missingSecrets(pod, image, secrets)
  let failure = pullFailure(image, error || statedReason(reason), pullSecretsOf(pod))
  if (missing && failureDespiteLogin(registryOf(image), error)) failure = { ...failure, remedy: `${failure.remedy} Also, ${missing.why}.` }
  else if (missing) failure = missing
  else if (imagePullPolicy === 'Always' && hasImage(named(cluster.known.nodes, pod.spec?.nodeName), image)) {
    const remedy = `Set imagePullPolicy: IfNotPresent. Node ${pod.spec?.nodeName} already has the image, but the policy Always forces a pull.`
    failure = { ...failure, remedy }
  }
  const symptom = `image ${image} of ${cluster.ownerText(pod)} cannot be pulled`
  const observed = `container ${container.name} is waiting: ${reason}${error ? `: ${pullText(error)}` : ''}`
  return { ...concluded(symptom, failure), pod, key: symptom, because: manifestSubjects(pod), observed }
}

/** These waiting reasons show the cause without a message, which a table of pods lacks. */
const statedReason = (reason: string): string => (reason === 'ErrImageNeverPull' || reason === 'InvalidImageName' ? reason : '')

function missingSecrets(pod: Pod, image: string, secrets: ReadonlySet<string>): Conclusion | undefined {
  const names = pullSecretsOf(pod).filter((name) => !secrets.has(`${pod.metadata.namespace}/${name}`))
  if (names.length === 0) return undefined
  const other = [...secrets].find((key) => key.endsWith(`/${names[0]}`))
  const note = other ? `Secret ${other} exists, but a pod can use only Secrets in its own namespace. ` : ''
  return {
    why: names.length === 1 ? `image pull Secret ${names[0]} does not exist` : `image pull Secrets ${names.join(', ')} do not exist`,
    remedy: `${note}Create the Secret with your credentials for the registry.`,
    commands: [
      sh`kubectl create secret docker-registry ${names[0]} -n ${pod.metadata.namespace} --docker-server=${registryOf(image)} --docker-username=USERNAME --docker-password=PASSWORD`,
    ],
  }
}

/** Also tries the full forms of the name, such as docker.io/library/app:1, because nodes report those. */
function hasImage(node: Node | undefined, image: string): boolean {
  const tagged = /[:@][^/]*$/.test(image) ? image : `${image}:latest`
  const names = ['', 'docker.io/', 'docker.io/library/'].map((prefix) => prefix + tagged)
  return node?.status?.images?.some((each) => each.names?.some((name) => names.includes(name))) ?? false
}
