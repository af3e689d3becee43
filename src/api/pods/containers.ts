import type { Container, EphemeralContainer, PodSpec } from '../types/core-v1.js'

export type AnyContainer = Container | EphemeralContainer

/** Returns the init, regular and ephemeral containers, in that order, as upstream does. */
export function allContainers(spec: PodSpec | undefined): readonly AnyContainer[] {
  if (!spec?.initContainers && !spec?.ephemeralContainers) return spec?.containers ?? []
  return [...(spec.initContainers ?? []), ...(spec.containers ?? []), ...(spec.ephemeralContainers ?? [])]
}

/** Returns the init containers, followed by the regular containers. */
export function initAndRegularContainers(spec: PodSpec | undefined): Container[] {
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])]
}
