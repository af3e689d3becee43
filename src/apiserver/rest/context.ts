import type { Clock } from '../../base/clock.js'
import type { Random } from '../../base/random.js'
import type { Store } from '../../storage/store.js'
import type { Annotate } from '../audit/event.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { Authorizer } from '../authz/authorizer.js'
import type { ApiRequest, Responder } from '../handler.js'
import type { ObjectStore } from '../registry/object-store.js'
import type { Pacer } from '../registry/pacer.js'
import type { ServedResource } from '../registry/resource.js'
import type { RequestInfo } from '../request-info.js'
import type { Waits } from '../request-metrics.js'

/** The dependencies that all REST handlers share. */
export interface RestDeps {
  readonly objects: ObjectStore
  /** Gives access to the values that cannot be read as objects. */
  readonly store: Store
  readonly clock: Clock
  /** Times the watches of Kubernetes' own components, which renew them all the time. */
  readonly routineClock: Clock
  readonly random: Random
  /** Runs a function after the pending work in the event loop. */
  readonly defer: (fn: () => void) => void
  /** A watch without timeoutSeconds ends after one to two times this value, which rebalances watches across servers. */
  readonly watchSecondsMin: number
  /** Authorizes the `create` verb when a PUT or an apply creates its object. */
  readonly authorizer: Authorizer
}

/** One request that has been authenticated, authorized and routed to a resource. */
export interface RestRequest {
  readonly served: ServedResource
  readonly info: RequestInfo
  readonly request: ApiRequest
  readonly responder: Responder
  readonly user: UserInfo
  /** Texts for Warning headers. */
  readonly warnings: string[]
  readonly pacer: Pacer
  /** Returns true once the client has disconnected or the request has timed out. */
  readonly isAbandoned: () => boolean
  /** Adds an audit annotation. It is undefined if the request is not audited. */
  readonly annotate?: Annotate
  /** Collects the time that the request waits for webhooks. */
  readonly waits?: Waits
}
