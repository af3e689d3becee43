/** The interface for calling webhooks. apiserver/webhooks implements it. */
export interface WebhookCall {
  readonly host: string
  readonly port: number
  readonly path: string
  /** The name to verify in the server certificate. Defaults to `host`. */
  readonly serverName?: string
  /** The CA bundle in PEM format. Defaults to the system's trust roots. */
  readonly authority?: string
  /** The request body as JSON. */
  readonly body: string
  /** Defaults to POST. */
  readonly method?: 'GET'
  /** The client certificate and key in PEM format. */
  readonly client?: { readonly cert: string; readonly key: string }
  readonly headers?: Readonly<Record<string, string>>
  /** Skips verification of the server certificate (insecure-skip-tls-verify). */
  readonly insecure?: boolean
}

/** The webhook responded with a status other than 2xx. */
export class WebhookStatusError extends Error {
  override readonly name = 'WebhookStatusError'
}

/** Calls a webhook and resolves to the body of a successful response. `signal` cancels the call. */
export type WebhookCaller = (call: WebhookCall, signal: AbortSignal) => Promise<string>
