/** Helpers that describe containers, their events and their probes. */
import { isReady } from '../../../api/conditions.js'
import { initAndRegularContainers } from '../../../api/pods/containers.js'
import type { Container, Event, LifecycleHandler, Pod, Probe } from '../../../api/types/core-v1.js'
import { isSidecar } from '../../../kubelet/pods/containers.js'
import { headlineMax, shortened } from '../../logs/shorten.js'
import type { Digest } from '../../logs/digest.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { isPrinted } from '../../objects/unknown-spec.js'
import { type PodContainer, statusesOf } from '../../objects/workloads.js'
import { isOtherProtocol, probeRemedy } from '../../errors/probe-remedy.js'

/** Returns whether the container is an init container and not a sidecar. */
export function isInit({ pod, container }: PodContainer): boolean {
  return !isSidecar(container) && (pod.spec?.initContainers?.some(({ name }) => name === container.name) ?? false)
}

/** Returns a description such as "container main of Deployment shop/web". */
export function containerText(instance: PodContainer, owner: Subject): string {
  return `${isInit(instance) ? 'init container' : 'container'} ${instance.container.name} of ${subjectText(owner)}`
}

/** Returns the events of one container, newest first. */
export function containerEvents(cluster: Snapshot, { pod, container }: PodContainer): readonly Event[] {
  const events = cluster.eventsOf(subjectOf('Pod', pod))
  return events.filter(({ involvedObject }) => involvedObject.fieldPath?.endsWith(`{${container.name}}`))
}

/** Returns a description such as "GET /healthz on port 8080". */
export function probeText(probe: Probe): string {
  const { grpc } = probe
  return grpc ? `gRPC health check${grpc.service ? ` of ${grpc.service}` : ''} on port ${grpc.port}` : handlerText(probe)
}

/** Describes the handler of a probe or lifecycle hook. */
export function handlerText({ httpGet, tcpSocket, exec }: LifecycleHandler): string {
  if (httpGet) return `GET ${httpGet.path || '/'} on port ${httpGet.port}`
  if (tcpSocket) return `TCP connection to port ${tcpSocket.port}`
  return shortened(`command ${exec?.command?.join(' ') ?? ''}`, headlineMax / 2)
}

/** Returns the latest error of this kind of probe, such as "HTTP probe failed with statuscode: 503". */
export function probeError(events: readonly Event[], kind: 'Liveness' | 'Readiness' | 'Startup'): string | undefined {
  const message = events.find((event) => event.reason === 'Unhealthy' && event.message?.startsWith(`${kind} probe `))?.message
  // Leave out the bytes of a binary response, and the request, which the spec already shows.
  const text = message?.replace(/ "(?:\\x\w\w).*/, '')
  return text && clipped(text.replace(/^\w+ probe (?:failed: |errored(?: and resulted in \w+ state)?: )(?:Get "[^"]*": )?/, ''))
}

/** Returns the logs of the pod's containers that have run and are not ready or have restarted. `only` selects one container. */
export function failingDigests(cluster: Snapshot, pod: Pod, only?: string): Promise<readonly Digest[]> {
  const statuses = statusesOf(pod).filter(({ name }) => name === (only ?? name))
  const logs = statuses.flatMap(({ name, ready, state, lastState }) => [
    ...(lastState?.terminated && !state?.terminated ? [cluster.logOf(pod, name, { previous: true })] : []),
    ...(!ready && (state?.running || state?.terminated) ? [cluster.logOf(pod, name)] : []),
  ])
  return Promise.all(logs)
}

/** Returns the last lines of those logs. */
export async function failingLog(cluster: Snapshot, pod: Pod, only?: string): Promise<readonly string[]> {
  return (await failingDigests(cluster, pod, only)).flatMap(({ lines }) => lines)
}

/** Returns whether the pod is not ready or keeps restarting. */
export function isFailing(pod: Pod): boolean {
  const { phase, containerStatuses = [] } = pod.status ?? {}
  if (pod.metadata.deletionTimestamp || phase === 'Succeeded') return false
  return !isReady(pod) || containerStatuses.some(({ restartCount }) => restartCount > 1)
}

/** Recognizes the pod of a pipeline, which is not ready while its containers finish one by one. */
export function hasFinishedContainer({ spec, status }: Pod): boolean {
  return spec?.restartPolicy !== 'Always' && (status?.containerStatuses ?? []).some(({ state }) => state?.terminated?.exitCode === 0)
}

/** The advice for a sidecar that keeps a Job from finishing. */
export const sidecarRemedy =
  'Move the sidecar to initContainers and give it restartPolicy: Always, so that it stops when the other containers exit.'

const sidecarName = /sidecar|proxy|envoy|istio|linkerd|daprd|agent|fluent|filebeat|promtail|shipper|collector|tailer|tunnel/
const endlessCommand = /tail .*-[fF]\b|sleep inf|while (?:true|:)(?!.*\b(?:break|exit)\b)/s

/** Returns whether a container seems made to run forever: it serves a port, has a typical name, or has an endless command. */
export const isLikeSidecar = ({ name, image, ports = [], command = [], args = [] }: Container): boolean =>
  ports.length > 0 || sidecarName.test(`${name} ${image}`) || endlessCommand.test([...command, ...args].join(' '))

/** Describes a probe port that the pod does not declare. An undeclared number may still work, but an undeclared name cannot. */
export function portHint({ pod, container }: PodContainer, { httpGet, tcpSocket, grpc }: Probe, result = ''): string | undefined {
  // A response proves that the port is right.
  if (/statuscode: \d/.test(result) || isOtherProtocol(result)) return undefined
  const port = httpGet?.port ?? tcpSocket?.port ?? grpc?.port
  const { ports = [] } = container
  const all = initAndRegularContainers(pod.spec).flatMap((each) => each.ports ?? [])
  if (port === undefined || (typeof port === 'number' ? all.length === 0 : isPrinted(pod))) return undefined
  if ((typeof port === 'string' ? ports : all).some(({ name, containerPort }) => port === name || port === containerPort)) return undefined
  const declared = ports.map(({ name, containerPort }) => (name ? `${containerPort} (${name})` : containerPort)).join(', ')
  return `the container does not declare port ${port} (declared ports: ${declared || 'none'})`
}

/** Returns the fix for a probe that fails, if its port or its latest error shows one. */
export function probeCorrection(instance: PodContainer, kind: string, probe: Probe | undefined, result = ''): string | undefined {
  const hint = probe && portHint(instance, probe, result)
  if (!hint) return probeRemedy(kind, result, probe)
  return `Correct the port of the ${kind.toLowerCase()}Probe, or make the application listen on that port: ${hint}.`
}
