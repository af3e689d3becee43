import { hasReason, StatusError } from '../../api/status.js'
import type { Namespace } from '../../api/types/core-v1.js'

export function isNamespaceActive(namespace: Namespace | undefined): boolean {
  return namespace !== undefined && !namespace.metadata.deletionTimestamp && namespace.status?.phase !== 'Terminating'
}

/** Returns whether a create failed because the namespace is deleted or terminating. Callers can ignore that error. */
export function isNamespaceUnavailableError(error: unknown): boolean {
  if (!(error instanceof StatusError)) return false
  if (error.reason === 'NotFound' && error.status.details?.kind === 'namespaces') return true
  return error.status.details?.causes?.some(({ reason }) => reason === 'NamespaceTerminating') ?? false
}

/** Returns whether a request failed because the namespace is terminating. Callers can ignore that error. */
export function isNamespaceTerminatingError(error: unknown): boolean {
  return hasReason(error, 'Forbidden') && (error.status.details?.causes?.some((cause) => cause.reason === 'NamespaceTerminating') ?? false)
}
