import type { APIResource } from '../../api/types/meta-v1.js'
import type { ApiRequest, Responder } from '../handler.js'

/**
 * A group version that the API server serves only while no APIService claims its group. It has no APIService of its own, so a user can install
 * the usual extension server without a conflict, and that server then takes over.
 */
export interface FallbackApi {
  readonly group: string
  readonly version: string
  readonly resources: readonly APIResource[]
  /** Serves the discovery document and the resources to a caller that is already authorized. Throws StatusError. */
  serve(request: ApiRequest, responder: Responder): Promise<void>
}
