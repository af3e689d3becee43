import { hasReason } from '../../api/status.js'

/** True when the refusal says that the namespace is being deleted: nothing can be made there, and nothing is wrong. */
export function isGoingNamespace(error: unknown): boolean {
  return hasReason(error, 'Forbidden') && (error.status.details?.causes?.some((cause) => cause.reason === 'NamespaceTerminating') ?? false)
}

/** Returns the result of a request, or undefined if its object does not exist. */
export async function ifFound<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request
  } catch (error) {
    if (!hasReason(error, 'NotFound')) throw error
    return undefined
  }
}

/** Runs a deletion; that the object has gone already is as good. */
export async function unlessGone(deletion: Promise<unknown>): Promise<void> {
  await ifFound(deletion)
}
