/** Quorum arithmetic. In Raft, every change needs a majority of the voting members. */

/** Returns the number of members that form a majority. */
export function quorumOf(members: number): number {
  return Math.floor(members / 2) + 1
}

/** Returns how many members can fail without losing quorum. */
export function toleratedLosses(members: number): number {
  return members === 0 ? 0 : members - quorumOf(members)
}

/** Returns how many more members can fail. The result is negative if quorum is already lost. */
export function remainingLosses(members: number, healthy: number): number {
  return healthy - quorumOf(members)
}
