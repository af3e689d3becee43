/** Decides whether an installed application works, as its users and its owners see it. It shares no code with the doctor. */
import type { UnknownObject } from '../../../src/api/object.js'
import { ignoreNotFound } from '../../../src/api/status.js'
import type { Pod } from '../../../src/api/types/core-v1.js'
import { ConnectionError } from '../../../src/client/client.js'
import { resources } from '../../../src/client/resources.js'
import type { Request } from './application.js'
import type { Installation } from './installation.js'
import { clock } from './lab.js'

interface Status {
  readonly observedGeneration?: number
  readonly replicas?: number
  readonly updatedReplicas?: number
  readonly readyReplicas?: number
  readonly desiredNumberScheduled?: number
  readonly updatedNumberScheduled?: number
  readonly numberReady?: number
  readonly conditions?: readonly { type: string; status: string; observedGeneration?: number }[]
}

const pollMs = 2_000
const requestTimeoutMs = 5_000
/** A failure lasts if no pod has appeared or started for this long. It exceeds the first back-off of a crashed container. */
export const lastingMs = 15_000
/** A pod can be slow to start on a busy machine, so the wait is longer if no warning explains the delay. */
const startingMs = 60_000
const observationMs = 180_000

export type Subject = Pick<Installation, 'lab' | 'namespace' | 'objects' | 'requests'>

/** Returns the first sign that the application does not work. It always sends the requests, so that the programs have traffic to log. */
export async function symptomOf(subject: Subject): Promise<string | undefined> {
  const { lab, objects, requests, namespace } = subject
  const states = objects.filter(hasReadiness).map(async (object) => {
    const [client, scope] = lab.locate(object, namespace)
    const live = await ignoreNotFound(client.get(scope, object.metadata.name ?? ''))
    return live && !isReady(live) ? `${object.kind} ${object.metadata.name} is not ready` : undefined
  })
  const responses = requests.map((request) => failureOf(subject, request))
  const symptoms = (await Promise.all([...states, ...responses])).filter((each) => each !== undefined)
  return symptoms.find((each) => !isOtherContent(each)) ?? symptoms[0]
}

const otherContent = 'succeeds with other content'

/** An application that serves a mistyped word from its configuration has not failed. */
export const isOtherContent = (symptom: string): boolean => symptom.endsWith(otherContent)

function hasReadiness({ apiVersion = '', kind }: UnknownObject): boolean {
  return apiVersion === 'apps/v1' || kind === 'Job' || /\..*(?<!k8s\.io)\//.test(apiVersion)
}

function isReady({ apiVersion, kind, metadata: { generation }, spec, status }: UnknownObject): boolean {
  const its: Status = status ?? {}
  if (apiVersion !== 'apps/v1') {
    const condition = its.conditions?.find(({ type }) => type === (kind === 'Job' ? 'Complete' : 'Ready'))
    return condition?.status === 'True' && (condition.observedGeneration ?? generation) === generation
  }
  const wanted = its.desiredNumberScheduled ?? (spec as Status).replicas
  const counts =
    kind === 'DaemonSet' ? [its.updatedNumberScheduled, its.numberReady] : [its.replicas, its.updatedReplicas, its.readyReplicas]
  return its.observedGeneration === generation && counts.every((count = 0) => count === wanted)
}

async function failureOf({ lab, namespace }: Subject, { service, path, expect }: Request): Promise<string | undefined> {
  const proxied = `/api/v1/namespaces/${namespace}/services/${service}/proxy${path}`
  try {
    const { status, body } = await lab.client.raw({ method: 'GET', path: proxied, timeoutMs: requestTimeoutMs })
    if (status !== 200) return `GET ${service}${path} returns ${status}`
    return new RegExp(expect).test(Buffer.from(body).toString()) ? undefined : `GET ${service}${path} ${otherContent}`
  } catch (error) {
    if (error instanceof ConnectionError) return `GET ${service}${path} gets no response`
    throw error
  }
}

export interface Observation {
  /** The time for which the application must keep working. A failing liveness probe takes a few seconds to show. */
  readonly steadyMs: number
  /** The minimum time that the application gets to work. */
  readonly patienceMs?: number
  /** Runs before each check. */
  readonly prepare?: () => Promise<void>
}

/** Waits until the application works steadily, or else returns its lasting symptom. */
export async function lastingSymptom(installation: Installation, observation: Observation): Promise<string | undefined> {
  const { steadyMs, patienceMs = 0, prepare } = observation
  const { lab, namespace } = installation
  const startMs = clock.monotonic()
  let [progress, progressMs, worksSinceMs] = ['', startMs, Number.POSITIVE_INFINITY]
  for (; ; await clock.sleep(pollMs)) {
    await prepare?.()
    const symptom = await symptomOf(installation)
    const nowMs = clock.monotonic()
    worksSinceMs = symptom ? Number.POSITIVE_INFINITY : Math.min(worksSinceMs, nowMs)
    if (nowMs - worksSinceMs >= steadyMs) return undefined
    if (!symptom) continue
    const { items: pods } = await lab.client.resource(resources.pods).list({ namespace })
    const current = pods.map((pod) => `${pod.metadata.uid} ${hasStarted(pod)}`).join()
    if (current !== progress) [progress, progressMs] = [current, nowMs]
    if (nowMs - startMs > observationMs) return symptom
    if (nowMs - startMs < patienceMs || nowMs - progressMs < lastingMs) continue
    if (nowMs - progressMs > startingMs || !(await isStarting(installation, pods))) return symptom
  }
}

function hasStarted({ status }: Pod): boolean {
  return status?.containerStatuses?.every(({ state, restartCount }) => !state?.waiting || restartCount > 0) ?? false
}

async function isStarting({ lab, namespace }: Installation, pods: readonly Pod[]): Promise<boolean> {
  const { items } = await lab.client.resource(resources.events).list({ namespace, fieldSelector: 'type=Warning' })
  return pods.some((pod) => !hasStarted(pod) && !items.some(({ involvedObject }) => involvedObject.uid === pod.metadata.uid))
}
