import { parseDurationMs } from '../../../base/duration.js'
import type { Container, LifecycleHandler, Pod } from '../../../api/types/core-v1.js'
import { allContainers } from '../../../api/pods/containers.js'
import { helmHookAnnotation } from '../../../api/helm-hooks.js'
import { isQuantity, quantityMilliValue, quantityValue } from '../../../api/quantity.js'
import { simulationPrefix } from '../../../api/well-known.js'
import { isSidecar } from '../../pods/containers.js'
import { drillNamespacePrefix } from '../../volumes/missing-reference.js'
import { commandOutcome } from './command-outcome.js'
import { type HookScript, hookOf } from './hooks.js'
import { probeError } from './spec-errors.js'

/**
 * The behavior of a simulated container, from its pod's annotations (docs/guides/simulation.md). `sim.quorate.dev/KEY` applies to all containers,
 * and `sim.quorate.dev/CONTAINER.KEY` to one. An invalid value counts as absent here, and `scriptProblems` reports it. In a
 * drill, the container's command supplies the exit and the log that no annotation sets.
 */
export interface ContainerScript extends ScriptedUsage {
  /** The time from creation until the postStart hook begins, or else until the container is running. */
  readonly startDelayMs: number
  /** False if the startup probe can never pass. */
  readonly passesStartup: boolean
  /** The time from running until ready. It is infinite if a probe can never pass. */
  readonly readyAfterMs: number
  /** The time from running until the exit. If undefined, the container runs until it is stopped. */
  readonly exitAfterMs: number | undefined
  readonly exitCode: number
  /** True if an annotation decides when or how the container exits. */
  readonly isExitScripted: boolean
  readonly oom: boolean
  /** The number of attempts that fail before one succeeds. If undefined, all exit with `exitCode`. */
  readonly failures: number | undefined
  /** The time that the container takes to stop after its preStop hook, limited by the grace period. */
  readonly stopAfterMs: number
  /** True if the stop signal is SIGKILL, which a container cannot handle. */
  readonly isKilledBySignal: boolean
  readonly postStart: HookScript | undefined
  readonly preStop: HookScript | undefined
  readonly imagePullError: string | undefined
  readonly logs: string | undefined
  readonly execReply: string | undefined
  readonly execCode: number
  readonly message: string | undefined
}

export interface ScriptedUsage {
  readonly cpuMillis: number | undefined
  readonly memoryBytes: number | undefined
}

export interface ScriptDefaults {
  readonly startDelayMs: number
  /** The run time of Job pods and hook pods. */
  readonly jobDurationMs: number
}

/** The default run time of a container that fails. */
const failureMs = 1_000

export function scriptOf(pod: Pod, container: Container, init: boolean, defaults: ScriptDefaults): ContainerScript {
  const annotations = pod.metadata.annotations
  const text = (key: string) => annotationOf(pod, container, key)
  const isEphemeral = pod.spec?.ephemeralContainers?.some(({ name }) => name === container.name) ?? false
  // Pod-wide failure keys apply only to app containers. An init or ephemeral container must be named in the key.
  const ownText = (key: string) => (init || isEphemeral ? annotations?.[`${simulationPrefix}${container.name}.${key}`] : text(key))
  const { cpuMillis, memoryBytes } = scriptedUsageOf(pod, container)
  const exceedsLimit = memoryBytes !== undefined && exceedsMemoryLimit(pod, container, memoryBytes)
  const oom = exceedsLimit || isTrue(ownText('oom'))
  const code = integerOf(ownText('exit-code'))
  const failures = exceedsLimit ? undefined : integerOf(ownText('failures'))
  const exits = oom || code !== undefined || failures !== undefined
  const runsToEnd = init ? !isSidecar(container) : !isEphemeral && runsToCompletion(pod)
  const isExitScripted = exits || ownText('exit-after') !== undefined
  // A learner repairs the command, so the pod must show whether the repair works.
  const outcome = isInDrill(pod) ? commandOutcome(container) : undefined
  const predicted = isExitScripted ? undefined : outcome?.exit
  const defaultRunMs = runsToEnd ? (init ? 0 : defaults.jobDurationMs) : exits ? failureMs : undefined
  const runMs = timeOf(ownText('exit-after')) ?? predicted?.afterMs ?? defaultRunMs
  const exitAfterMs = Number.isFinite(runMs) ? runMs : undefined
  const hook = (key: string, handler: LifecycleHandler | undefined) =>
    handler && hookOf(container, handler, { durationMs: timeOf(text(`${key}-delay`)), error: ownText(`${key}-error`) })
  const passesStartup = probeError(container, container.startupProbe) === undefined
  const canBeReady = passesStartup && probeError(container, container.readinessProbe) === undefined
  return {
    startDelayMs: timeOf(text('start-delay')) ?? defaults.startDelayMs,
    passesStartup,
    readyAfterMs: canBeReady ? (timeOf(ownText('ready-after')) ?? 0) : Number.POSITIVE_INFINITY,
    exitAfterMs: exceedsLimit ? Math.min(exitAfterMs ?? failureMs, failureMs) : exitAfterMs,
    exitCode: oom ? 137 : (code ?? predicted?.code ?? (failures === undefined ? 0 : 1)),
    isExitScripted,
    oom,
    failures,
    stopAfterMs: timeOf(text('stop-after')) ?? 0,
    isKilledBySignal: container.lifecycle?.stopSignal === 'SIGKILL',
    postStart: hook('post-start', container.lifecycle?.postStart),
    preStop: hook('pre-stop', container.lifecycle?.preStop),
    imagePullError: ownText('image-pull-error'),
    logs: text('logs') ?? (outcome?.lines.join('\n') || undefined),
    execReply: text('exec-reply'),
    execCode: integerOf(text('exec-code')) ?? 0,
    message: ownText('message'),
    cpuMillis,
    memoryBytes,
  }
}

/** Returns whether the pod is in the namespace of a drill. */
export function isInDrill({ metadata }: Pod): boolean {
  return metadata.namespace?.startsWith(drillNamespacePrefix) ?? false
}

function annotationOf({ metadata: { annotations } }: Pod, { name }: Container, key: string): string | undefined {
  return annotations?.[`${simulationPrefix}${name}.${key}`] ?? annotations?.[`${simulationPrefix}${key}`]
}

/** Returns the usage that the annotations request, whatever the limits are. */
export function scriptedUsageOf(pod: Pod, container: Container): ScriptedUsage {
  const [cpu, memory] = [quantityOf(annotationOf(pod, container, 'cpu')), quantityOf(annotationOf(pod, container, 'memory'))]
  return {
    cpuMillis: cpu === undefined ? undefined : quantityMilliValue(cpu),
    memoryBytes: memory === undefined ? undefined : quantityValue(memory),
  }
}

/** A limit of 0 means no limit. */
function exceedsMemoryLimit({ spec }: Pod, { resources }: Container, bytes: number): boolean {
  const limits = [resources?.limits?.memory, spec?.resources?.limits?.memory].map((limit) => quantityValue(limit))
  return limits.some((limit) => limit > 0 && bytes > limit)
}

/** Returns whether an annotation sets the memory usage of any of the pod's containers. */
export function scriptsMemory({ metadata }: Pod): boolean {
  return Object.keys(metadata.annotations ?? {}).some((key) => key.startsWith(simulationPrefix) && /[./]memory$/.test(key))
}

interface ValueRule {
  readonly expected: string
  /** The lifecycle hook without which the key has no effect. */
  readonly hook?: 'postStart' | 'preStop'
  isValid(text: string): boolean
}

const duration: ValueRule = { expected: 'a duration such as 500ms or 10s', isValid: (text) => timeOf(text) !== undefined }
const count: ValueRule = { expected: 'a non-negative integer', isValid: (text) => integerOf(text) !== undefined }
const quantity: ValueRule = { expected: 'a quantity such as 250m or 64Mi', isValid: (text) => quantityOf(text) !== undefined }
const anyText: ValueRule = { expected: 'text', isValid: () => true }
const rules: ReadonlyMap<string, ValueRule> = new Map<string, ValueRule>([
  ['start-delay', duration],
  ['ready-after', duration],
  ['exit-after', duration],
  ['stop-after', duration],
  ['post-start-delay', { ...duration, hook: 'postStart' }],
  ['post-start-error', { ...anyText, hook: 'postStart' }],
  ['pre-stop-delay', { ...duration, hook: 'preStop' }],
  ['pre-stop-error', { ...anyText, hook: 'preStop' }],
  ['exit-code', count],
  ['exec-code', count],
  ['failures', count],
  ['oom', { expected: '"true" or "false"', isValid: (text) => isTrue(text) || text.trim() === 'false' }],
  ['cpu', quantity],
  ['memory', quantity],
  ['message', anyText],
  ['image-pull-error', anyText],
  ['logs', anyText],
  ['exec-reply', anyText],
])

/** Returns a message for each `sim.quorate.dev/` annotation that cannot have an effect. */
export function scriptProblems(pod: Pod): string[] {
  const problems: string[] = []
  for (const [annotation, value] of Object.entries(pod.metadata.annotations ?? {})) {
    const problem = annotation.startsWith(simulationPrefix) ? problemOf(pod, annotation.slice(simulationPrefix.length), value) : undefined
    if (problem) problems.push(`The annotation ${annotation} is invalid: ${problem}.`)
  }
  return problems
}

function problemOf(pod: Pod, name: string, value: string): string | undefined {
  const dot = name.lastIndexOf('.')
  const rule = rules.get(name.slice(dot + 1))
  if (!rule) return `the key is unknown. Use one of ${[...rules.keys()].join(', ')}`
  const containers = allContainers(pod.spec).map((container) => container.name)
  if (dot >= 0 && !containers.includes(name.slice(0, dot))) return `the pod has no such container. Use one of ${containers.join(', ')}`
  const { hook } = rule
  const scripted = allContainers(pod.spec).filter((container) => dot < 0 || container.name === name.slice(0, dot))
  if (hook && !scripted.some(({ lifecycle }) => lifecycle?.[hook])) return `it applies to no container with a ${hook} hook`
  return rule.isValid(value) ? undefined : `its value must be ${rule.expected}`
}

/** Returns the delay and code of an attempt's scripted exit, or undefined if it keeps running. */
export function exitOf(script: ContainerScript, attempt: number, runsToEnd: boolean): { afterMs: number; code: number } | undefined {
  if (script.exitAfterMs === undefined) return undefined
  if (script.failures === undefined || attempt < script.failures) return { afterMs: script.exitAfterMs, code: script.exitCode }
  return runsToEnd ? { afterMs: script.exitAfterMs, code: 0 } : undefined
}

/** The exit code with which a shell reports a command that exists but cannot run. */
export const cannotRun = 126

/**
 * Returns the code with which a container exits when its only client detaches, or undefined if it keeps running. `kubectl run`
 * waits for the pod to finish. With `OnFailure`, the container restarts, and kubectl fails after its timeout.
 */
export function exitCodeAtDetach({ spec }: Pod): number | undefined {
  return spec?.restartPolicy === 'Never' || spec?.restartPolicy === 'OnFailure' ? cannotRun : undefined
}

/** These mark pods that deployment tools wait for, such as chart tests and upgrade hooks. */
const hookAnnotations = [helmHookAnnotation, 'argocd.argoproj.io/hook']

/** Returns whether the pod belongs to a Job or is a deployment hook. */
export function runsToCompletion({ metadata, spec }: Pod): boolean {
  if (metadata.ownerReferences?.some((owner) => owner.kind === 'Job' && owner.controller === true)) return true
  const canFinish = spec?.restartPolicy === 'Never' || spec?.restartPolicy === 'OnFailure'
  return canFinish && hookAnnotations.some((name) => metadata.annotations?.[name] !== undefined)
}

function timeOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const ms = parseDurationMs(text.trim())
  return ms !== undefined && ms >= 0 ? ms : undefined
}

function integerOf(text: string | undefined): number | undefined {
  return text !== undefined && /^\s*\d{1,9}\s*$/.test(text) ? Number(text) : undefined
}

function quantityOf(text: string | undefined): string | undefined {
  const trimmed = text?.trim() ?? ''
  return isQuantity(trimmed) && !trimmed.startsWith('-') ? trimmed : undefined
}

function isTrue(text: string | undefined): boolean {
  return text?.trim() === 'true' || text === ''
}
