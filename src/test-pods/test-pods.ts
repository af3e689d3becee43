/** Short-lived pods that satisfy the restricted Pod Security Standard, and need no program that BusyBox lacks. */
import { findCondition, isReady } from '../api/conditions.js'
import type { Container, Pod, PodSpec, Volume } from '../api/types/core-v1.js'
import { controlPlaneLabel } from '../api/well-known.js'
import { scaled } from '../base/timeout-scale.js'
import { resources } from '../client/resources.js'
import { isPodFinished } from '../api/pods/pod-state.js'
import type { CommandResult } from './exec.js'
import { type Scratch, testAccount } from './scratch.js'
import { poll, withTimeLimit } from './wait.js'

/** After this time the kubelet stops a test pod, even if the command that created it was killed. */
export const podLifetimeSeconds = 900
/** The time that a pod has to start, which includes pulling its image. */
export const podStartMs = 60_000
/** The only writable directory of a test pod. */
export const dataDirectory = '/data'

const commandMs = 20_000
const unprivilegedUser = 65_534

export interface TestPodOptions {
  /** A shell command that runs when the pod starts. The pod then stays idle, or fails if the command does. */
  readonly script?: string
  /** Bypasses the scheduler. */
  readonly nodeName?: string
  /** Backs the data directory. Defaults to an emptyDir. */
  readonly volume?: Omit<Volume, 'name'>
  readonly affinity?: PodSpec['affinity']
}

/** Returns a spec without a deadline, which the pod template of a Deployment cannot have. */
export function testPodSpec({ image, runtime }: Scratch, options: TestPodOptions = {}): PodSpec {
  const { script = 'true', volume = { emptyDir: {} }, ...placement } = options
  const container: Container = {
    name: 'main',
    image,
    imagePullPolicy: 'IfNotPresent',
    // A container's first process ignores SIGTERM unless it sets a handler.
    command: ['sh', '-ec', `trap 'exit 0' TERM; ${script}; sleep ${scaled(podLifetimeSeconds)} & wait`],
    resources: { requests: { cpu: '20m', memory: '16Mi' }, limits: { cpu: '500m', memory: '64Mi' } },
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [{ name: 'data', mountPath: dataDirectory }],
  }
  // A node that runs pods as processes cannot change their user.
  const user = runtime === 'processes' ? {} : { runAsUser: unprivilegedUser, runAsGroup: unprivilegedUser, fsGroup: unprivilegedUser }
  return {
    ...placement,
    containers: [container],
    volumes: [{ name: 'data', ...volume }],
    serviceAccountName: testAccount,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' }, ...user },
    tolerations: [{ key: controlPlaneLabel, operator: 'Exists', effect: 'NoSchedule' }],
    terminationGracePeriodSeconds: 1,
  }
}

/** A test pod did not start. */
export class PodStartError extends Error {
  /** "image" and "rejected" mean that the image or the node does not suit the test. They say nothing about the node's health. */
  readonly kind: 'image' | 'rejected' | 'stuck'

  constructor(kind: PodStartError['kind'], message: string) {
    super(message)
    this.kind = kind
  }
}

/** Creates a pod with the label `app: NAME`, and returns it once it is ready. Throws PodStartError if it does not start. */
export async function startTestPod(
  scratch: Scratch,
  name: string,
  { ownerReferences, ...options }: TestPodOptions & Pick<Pod['metadata'], 'ownerReferences'> = {},
): Promise<Pod> {
  const { client, namespace } = scratch
  const pods = client.resource(resources.pods)
  const spec: PodSpec = { ...testPodSpec(scratch, options), restartPolicy: 'Never', activeDeadlineSeconds: scaled(podLifetimeSeconds) }
  await pods.create({ metadata: { name, namespace, labels: { app: name }, ownerReferences }, spec })
  const isSettled = (pod: Pod) => isReady(pod) || isPodFinished(pod) || imageProblem(pod) !== undefined
  const pod = await poll(scratch, podStartMs, () => pods.get(namespace, name), isSettled)
  if (isReady(pod)) return pod
  throw await startError(scratch, pod)
}

/** Returns the reason why a pod is not ready. */
export async function startError({ client, namespace, image }: Scratch, pod: Pod): Promise<PodStartError> {
  const { metadata, spec, status } = pod
  const problem = imageProblem(pod)
  if (problem) {
    const advice = 'Pass --image with a BusyBox image that the nodes have or can pull'
    return new PodStartError('image', `image ${image} ${problem}. ${advice}`)
  }
  if (!spec?.nodeName) {
    const why = findCondition(pod, 'PodScheduled')?.message ?? 'no scheduler has considered it'
    return new PodStartError('stuck', `pod ${metadata.name} was not scheduled: ${why}`)
  }
  const subject = `pod ${metadata.name} did not start on node ${spec.nodeName}`
  if (status?.reason) return new PodStartError('rejected', `${subject}: ${status.message ?? status.reason}`)
  const fieldSelector = `involvedObject.name=${metadata.name},type=Warning`
  const { items } = await client.resource(resources.events).list({ namespace, fieldSelector })
  const { waiting, terminated } = status?.containerStatuses?.[0]?.state ?? {}
  const state = waiting ?? terminated
  const why = items.at(-1)?.message ?? state?.message ?? state?.reason ?? 'the kubelet has not reported its status'
  return new PodStartError('stuck', `${subject}: ${why}`)
}

/** The exit code of a shell for a program that does not exist. */
export const notFoundCode = 127

function imageProblem({ status }: Pod): string | undefined {
  const { waiting, terminated } = status?.containerStatuses?.[0]?.state ?? {}
  const { reason = '', message = reason } = waiting ?? terminated ?? {}
  if (/^(ErrImage|ImagePullBackOff|InvalidImageName)/.test(reason)) return `cannot be pulled: ${message}`
  const lacksProgram = terminated?.exitCode === notFoundCode || message.includes('executable file not found')
  return lacksProgram ? `lacks a program: ${message.trim()}` : undefined
}

/** Runs a command in a pod, with a time limit. */
export function runInPod(scratch: Scratch, pod: Pod, ...command: readonly string[]): Promise<CommandResult> {
  return withTimeLimit(scratch, commandMs, (signal) => scratch.exec(pod, command, signal))
}
