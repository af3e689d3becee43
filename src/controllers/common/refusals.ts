import { hasReason, ignoreNotFound } from '../../api/status.js'

/** Returns whether a request failed because the namespace is terminating. Callers can ignore that error. */
export function isGoingNamespace(error: unknown): boolean {
  return hasReason(error, 'Forbidden') && (error.status.details?.causes?.some((cause) => cause.reason === 'NamespaceTerminating') ?? false)
}

/** Waits for a request, discards its result, and ignores NotFound. */
export async function unlessGone(deletion: Promise<unknown>): Promise<void> {
  await ignoreNotFound(deletion)
}
