import { hasReason, type StatusError } from '../api/status.js'

/** Returns whether the user lacks a permission. Admission also responds with 403 Forbidden, but for reasons that concern the cluster. */
export function lacksPermission(error: unknown): error is StatusError {
  return hasReason(error, 'Forbidden') && /cannot \w+ (resource|path)|attempting to grant RBAC permissions/.test(error.message)
}
