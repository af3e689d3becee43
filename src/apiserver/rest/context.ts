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

/** What the handlers of a server share. */
export interface RestDeps {
  readonly objects: ObjectStore
  /** Gives access to the values that cannot be read as objects. */
  readonly store: Store
  readonly clock: Clock
  /** Times the watches of Kubernetes' own components, which renew them all the time. */
  readonly routineClock: Clock
  readonly random: Random
  /** Runs a function once what is ready now has run. */
  readonly defer: (fn: () => void) => void
  /** A watch without a time limit of its own ends after so long to twice as long, so that load spreads anew over the servers. */
  readonly watchSecondsMin: number
  /** Whether a watch may begin with what there is (KEP-3157). */
  readonly watchList: boolean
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
  /** Adds a note to the request's audit event; absent when none is kept. */
  readonly annotate?: Annotate
}
