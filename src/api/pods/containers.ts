import type { Container, EphemeralContainer, PodSpec } from '../types/core-v1.js'

/** What ephemeral containers have in common with the others. */
export type AnyContainer = Container | EphemeralContainer

/** In upstream's order: what prepares the pod, what it is for, what looks into it. */
export function allContainers(spec: PodSpec | undefined): readonly AnyContainer[] {
  if (!spec?.initContainers && !spec?.ephemeralContainers) return spec?.containers ?? []
  return [...(spec.initContainers ?? []), ...(spec.containers ?? []), ...(spec.ephemeralContainers ?? [])]
}
