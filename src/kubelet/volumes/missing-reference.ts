/** The error and the events for a simulated pod that needs a missing ConfigMap, Secret or key. */
import { blockedBySimulationAdvice } from '../../api/simulation.js'
import type { Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { RuntimeError } from '../runtime.js'

/** The kinds that a pod can need, by the spelling in the kubelet's messages. */
export const kindNames = { configmap: 'ConfigMap', secret: 'Secret' } as const
/** The reason of the event about a pod that starts without an object or key that it needs. */
export const ignoredReferenceReason = 'MissingReferenceIgnored'
/** kube-controller-manager creates this ConfigMap in every namespace, so the simulation never explains its absence. */
export const rootCaConfigMap = 'kube-root-ca.crt'
/** The start of the name of every drill's namespace. A drill breaks references on purpose, so the simulation explains none there. */
export const drillNamespacePrefix = 'drill-'

const adviceStart = '. This pod is simulated.'

interface Reference {
  readonly kind: keyof typeof kindNames
  readonly name: string
}

/** A missing object or key. The message is the one that Kubernetes uses. */
export class MissingReference extends RuntimeError {
  readonly reference: Reference

  constructor(reason: string, message: string, reference: Reference) {
    super(reason, message)
    this.reference = reference
  }
}

/** Returns the event message for a failed start. A kubelet cannot know what should have created an object, so its advice is conditional. */
export function withSimulationAdvice(error: unknown, { metadata }: Pod): string {
  if (!(error instanceof MissingReference)) return messageOf(error)
  if (error.reference.name === rootCaConfigMap || metadata.namespace?.startsWith(drillNamespacePrefix)) return error.message
  const advice = `If a simulated Job or controller should write the ${kindNames[error.reference.kind]}, it never will, so write it yourself.`
  return `${error.message}${adviceStart} ${advice} ${blockedBySimulationAdvice}`
}

/** Returns the part of an event message that Kubernetes has too. */
export function withoutSimulationAdvice(message: string): string {
  return message.split(adviceStart)[0] ?? ''
}

/** Returns the message of the event that a permissive cluster or a copy records instead. */
export function ignoredText(use: string, why: string, isPermissive: boolean | undefined): string {
  const cause = isPermissive ? 'the cluster is permissive' : "the copy's source can have it"
  return `The simulated pod starts without the data for ${use}, because ${cause}. A real pod would wait: ${why}`
}
