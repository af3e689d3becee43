/** A recorded API response. A JSON body is stored as JSON, so that the user can read a bundle before sharing it. */
export interface Reply {
  readonly status: number
  readonly location?: string
  readonly json?: unknown
  readonly text?: string
}
