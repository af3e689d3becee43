/** Types and message helpers that the Pod Security Standards checks share. */
import type { Container, PodSpec, SecurityContext } from '../../../api/types/core-v1.js'

export interface PodView {
  readonly spec: PodSpec
  readonly annotations: Readonly<Record<string, string>>
  readonly containers: readonly Container[]
  /** Whether this is a Windows pod, which is exempt from Linux-only checks since v1.25. */
  readonly windows: boolean
  /** Whether the pod has a user namespace, whose root is unprivileged on the host (KEP-127, since v1.35). */
  readonly inUserNamespace: boolean
  readonly minor: number
}

export interface Check {
  /** The minor version that introduced the check. */
  readonly since?: number
  /** The minor version from which the restricted level replaces this check with a stricter one. */
  readonly stricterSince?: number
  /** Returns the violation, such as `hostPort (container "a" uses hostPort 80)`, or undefined. */
  run(pod: PodView): string | undefined
}

/** The fields that pod and container security contexts share. */
type Context = Omit<SecurityContext, 'capabilities' | 'privileged' | 'procMount' | 'readOnlyRootFilesystem' | 'allowPrivilegeEscalation'>

export const violation = (title: string, detail: string | undefined) => (detail === undefined ? undefined : `${title} (${detail})`)

export const quoted = (words: readonly string[]) => words.map((word) => `"${word}"`).join(', ')
export const distinct = (words: readonly string[]) => [...new Set(words)].sort()
export const several = (noun: string, list: readonly unknown[]) => (list.length === 1 ? noun : `${noun}s`)

export const uses = (subjects: readonly unknown[]) => (subjects.length === 1 ? 'uses' : 'use')

export function containersWith({ containers }: PodView, test: (context: SecurityContext, container: Container) => boolean): string[] {
  return containers.filter((container) => test(container.securityContext ?? {}, container)).map(({ name }) => name)
}

export const named = (containers: readonly string[]) => `${several('container', containers)} ${quoted(containers)}`

export function must(containers: readonly string[], what: string): string | undefined {
  return containers.length > 0 ? `${named(containers)} must ${what}` : undefined
}

/** Names the owners of the security contexts that match, such as `pod and containers "a", "b"`. Returns undefined if none match. */
export function settersOf(pod: PodView, test: (context: Context) => boolean): string | undefined {
  const containers = containersWith(pod, test)
  const setters = [...(test(pod.spec.securityContext ?? {}) ? ['pod'] : []), ...(containers.length > 0 ? [named(containers)] : [])]
  return setters.length > 0 ? setters.join(' and ') : undefined
}

/** Collects one field from the security contexts of the pod and its containers. */
export function valuesOf(pod: PodView, read: (context: Context) => string | undefined): string[] {
  const contexts = [pod.spec.securityContext, ...pod.containers.map(({ securityContext }) => securityContext)]
  return contexts.flatMap((context) => (context && read(context)) ?? [])
}
