/**
 * The records that fencing stores in etcd. Each names the cluster that it describes, because a snapshot carries it into other clusters.
 * Cluster IDs are in decimal.
 */

export const recordsPrefix = 'quorate_fencing/'
export const recoveryKey = `${recordsPrefix}recovery`
export const replacementKey = `${recordsPrefix}replacement`
export const reinstatementKey = `${recordsPrefix}reinstatement`
export const membershipKey = `${recordsPrefix}membership`
/** The maximum length of each list in a record. */
const listMax = 32

/** Stored in a cluster that a restore or recovery created. */
export interface Recovery {
  readonly clusterId: string
  /** By the recovering host's clock. It only orders recoveries that have no other evidence of their order. */
  readonly timeMs: number
  /** The IDs of the earlier recovered clusters that the recovering host knew of. */
  readonly replaced: readonly string[]
  /** The client URLs of the members before the recovery. */
  readonly formerEndpoints: readonly string[]
  /** The client URLs of the members that earlier recoveries gave up, and that the cluster no longer queries. Absent if there are none. */
  readonly retiredEndpoints?: readonly string[]
  /** The number of voting members before the recovery. Records of Quorate 0.5.0 lack it. */
  readonly voters?: number
  /** Set once the cluster has had that many members again. */
  readonly wasWhole?: true
  /** Set if an API server wrote the record after a restore with etcd's own tools. No operator has confirmed that the members are lost. */
  readonly isUnconfirmed?: true
}

/** Stored by the API servers of a cluster with several members. In a snapshot, it tells the restored cluster where it came from. */
export interface Membership {
  readonly clusterId: string
  /** The client URLs of the voting members. */
  readonly endpoints: readonly string[]
  /** The ones among them without which the cluster has kept its quorum. */
  readonly absent: readonly string[]
}

/** Stored in a cluster that has been replaced. It keeps that cluster fenced while its successor is unreachable. */
export interface Replacement {
  readonly clusterId: string
  readonly successorId: string
  /** The client URL of a member of the successor. */
  readonly endpoint: string
  /** The highest round of a reinstatement that was known on either side. Absent if there was none. */
  readonly round?: number
  /** Set if the cluster is restored data that nobody chose, and the successor is the cluster that kept its quorum. */
  readonly hasYielded?: true
}

/** Stored in a cluster whose fence an operator has lifted. It overrules every replacement and reinstatement of a lower round. */
export interface Reinstatement {
  readonly clusterId: string
  /** Counts from 1. */
  readonly round: number
  /** The IDs of the clusters that the operator rejected. */
  readonly replaced: readonly string[]
}

export interface FenceRecords {
  readonly recovery?: Recovery | undefined
  readonly replacement?: Replacement | undefined
  readonly reinstatement?: Reinstatement | undefined
  readonly membership?: Membership | undefined
}

/** A record, and the key to store it under. */
export type KeyedRecord =
  | { readonly key: typeof recoveryKey; readonly record: Recovery }
  | { readonly key: typeof replacementKey; readonly record: Replacement }
  | { readonly key: typeof reinstatementKey; readonly record: Reinstatement }
  | { readonly key: typeof membershipKey; readonly record: Membership }

/** A missing or malformed record is undefined. */
export function parseRecords(valueOf: (key: string) => Uint8Array | undefined): FenceRecords {
  return {
    recovery: parseRecovery(jsonFields(valueOf(recoveryKey))),
    replacement: parseReplacement(jsonFields(valueOf(replacementKey))),
    reinstatement: parseReinstatement(jsonFields(valueOf(reinstatementKey))),
    membership: parseMembership(jsonFields(valueOf(membershipKey))),
  }
}

function parseRecovery(fields: Record<string, unknown>): Recovery | undefined {
  const { clusterId, timeMs, replaced, formerEndpoints, retiredEndpoints, voters, wasWhole, isUnconfirmed } = fields
  if (!isId(clusterId) || typeof timeMs !== 'number' || !Array.isArray(replaced) || !Array.isArray(formerEndpoints)) return undefined
  return {
    clusterId,
    timeMs,
    replaced: replaced.filter(isId).slice(0, listMax),
    formerEndpoints: formerEndpoints.filter(isEndpoint).slice(0, listMax),
    ...(Array.isArray(retiredEndpoints) ? { retiredEndpoints: boundedList(retiredEndpoints.filter(isEndpoint)) } : {}),
    ...(isCount(voters) ? { voters } : {}),
    ...(wasWhole === true ? { wasWhole } : {}),
    ...(isUnconfirmed === true ? { isUnconfirmed } : {}),
  }
}

function parseMembership({ clusterId, endpoints, absent }: Record<string, unknown>): Membership | undefined {
  if (!isId(clusterId) || !Array.isArray(endpoints) || !Array.isArray(absent)) return undefined
  return { clusterId, endpoints: boundedList(endpoints.filter(isEndpoint)), absent: boundedList(absent.filter(isEndpoint)) }
}

function parseReplacement({ clusterId, successorId, endpoint, round, hasYielded }: Record<string, unknown>): Replacement | undefined {
  if (!isId(clusterId) || !isId(successorId) || !isEndpoint(endpoint)) return undefined
  return { clusterId, successorId, endpoint, ...(isCount(round) ? { round } : {}), ...(hasYielded === true ? { hasYielded } : {}) }
}

function parseReinstatement({ clusterId, round, replaced }: Record<string, unknown>): Reinstatement | undefined {
  if (!isId(clusterId) || !isCount(round) || !Array.isArray(replaced)) return undefined
  return { clusterId, round, replaced: replaced.filter(isId).slice(0, listMax) }
}

/** Returns the distinct items that fit into a record. */
export function boundedList(items: readonly string[]): string[] {
  return [...new Set(items)].slice(0, listMax)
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
  try {
    return { ...(JSON.parse(new TextDecoder().decode(value)) as object) }
  } catch {
    return {}
  }
}

function isId(value: unknown): value is string {
  return typeof value === 'string' && /^\d{1,20}$/.test(value)
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) > 0
}
