import type { ApiRequest, Headers } from '../handler.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { RequestInfo } from '../request-info.js'
import type { Stored } from './work.js'

/** A request that arrives at flow control. */
export interface Arrival {
  readonly request: ApiRequest
  readonly info: RequestInfo
  readonly user: UserInfo
  /** Is undefined if this server does not store the resource. */
  readonly stored: Stored | undefined
}

/** Limits concurrent requests. A watch counts only until it is established, and other long-running requests never count. */
export interface FlowControl {
  classify(arrival: Arrival): Classification
  readonly counts: { readonly readOnly: number; readonly mutating: number }
  /** Resolves when no request is in flight. */
  idle(): Promise<void>
}

/** The flow control classification of a request. */
export interface Classification {
  /** Adds the FlowSchema and priority level UIDs to the response headers. */
  marked(headers: Headers): Headers
  /** Acquires the request's seats, which `leave` releases. Returns a promise if the request is queued. Fails with TooManyRequests. */
  enter(): Admitted | Promise<Admitted>
}

export interface Admitted {
  leave(): void
}
