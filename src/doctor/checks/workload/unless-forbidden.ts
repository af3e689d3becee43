import { StatusError } from '../../../api/status.js'

/** Returns undefined if the user lacks a permission. Use it where an empty list would lead to a wrong conclusion. */
export async function unlessForbidden<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read
  } catch (error) {
    if (error instanceof StatusError && error.code === 403) return undefined
    throw error
  }
}
