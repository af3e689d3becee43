/**
 * The two records that fencing stores in etcd. Each names the cluster that it describes, because a snapshot carries it into other clusters.
 * Cluster IDs are in decimal.
 */

export const recordsPrefix = 'quorate_fencing/'
export const recoveryKey = `${recordsPrefix}recovery`
export const replacementKey = `${recordsPrefix}replacement`
/** The maximum length of each list in a record. */
export const listMax = 32

/** Stored in a cluster that a restore or recovery created. */
export interface Recovery {
  readonly clusterId: string
  /** By the recovering host's clock. It only orders recoveries that have no other evidence of their order. */
  readonly timeMs: number
  /** The IDs of the earlier recovered clusters that the recovering host knew of. */
  readonly replaced: readonly string[]
  /** The client URLs of the members before the recovery. */
  readonly formerEndpoints: readonly string[]
}

/** Stored in a cluster that has been replaced. It keeps that cluster fenced while its successor is unreachable. */
export interface Replacement {
  readonly clusterId: string
  readonly successorId: string
  /** The client URL of a member of the successor. */
  readonly endpoint: string
}

/** Returns undefined for a missing or malformed record. */
export function parseRecovery(value: Uint8Array | undefined): Recovery | undefined {
  const { clusterId, timeMs, replaced, formerEndpoints } = jsonFields(value)
  if (!isId(clusterId) || typeof timeMs !== 'number' || !Array.isArray(replaced) || !Array.isArray(formerEndpoints)) return undefined
  return {
    clusterId,
    timeMs,
    replaced: replaced.filter(isId).slice(0, listMax),
    formerEndpoints: formerEndpoints.filter(isEndpoint).slice(0, listMax),
  }
}

/** Returns undefined for a missing or malformed record. */
export function parseReplacement(value: Uint8Array | undefined): Replacement | undefined {
  const { clusterId, successorId, endpoint } = jsonFields(value)
  return isId(clusterId) && isId(successorId) && isEndpoint(endpoint) ? { clusterId, successorId, endpoint } : undefined
}

/** Returns the command that makes a host of the replaced cluster a member of the successor. */
export function rejoinCommand({ endpoint }: Pick<Replacement, 'endpoint'>): string {
  return `quorate etcd rejoin --endpoints ${endpoint}`
}

/** Accepts only a scheme, host and port, because users paste these URLs into a shell. */
export function isEndpoint(value: unknown): value is string {
  return typeof value === 'string' && /^https?:\/\/([\w.-]{1,253}|\[[\da-fA-F:.]+\]):\d+$/.test(value) && URL.canParse(value)
}

/** Returns the fields of a JSON object, or no fields for any other input. */
export function jsonFields(value: Uint8Array | undefined): Record<string, unknown> {
  if (!value) return {}
  try {
    return { ...(JSON.parse(new TextDecoder().decode(value)) as object) }
  } catch {
    return {}
  }
}

function isId(value: unknown): value is string {
  return typeof value === 'string' && /^\d{1,20}$/.test(value)
}
