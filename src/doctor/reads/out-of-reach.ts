/** Separates the reads that a run cannot make from those that fail. Only a failure makes the diagnosis inconclusive. */
import { StatusError } from '../../api/status.js'

/** The response of a bundle to a request that the release which collected it did not send. */
export const notRecordedStatus = { kind: 'Status', code: 501, message: 'the bundle does not contain this resource' } as const

/** Returns whether a read failed only because the user lacks a permission, or because a bundle lacks the response. */
export function isOutOfReach(error: unknown): boolean {
  return error instanceof StatusError && (error.code === 403 || error.message === notRecordedStatus.message)
}

/** Returns the result of `read`, or that of `other` if a bundle recorded the same data with another request. */
export async function orIfNotRecorded<T>(read: Promise<T>, other: () => Promise<NoInfer<T>>): Promise<T> {
  try {
    return await read
  } catch (error) {
    if (error instanceof StatusError && error.message === notRecordedStatus.message) return other()
    throw error
  }
}

/** Returns undefined if the API fails a read that only adds detail. */
export async function unlessFailed<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read
  } catch (error) {
    if (error instanceof StatusError) return undefined
    throw error
  }
}
