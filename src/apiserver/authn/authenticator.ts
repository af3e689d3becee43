/**
 * Defines the interface for authentication. The API server calls its authenticators in order and uses the first user that one of them
 * returns. If no authenticator returns a user and one rejected the credentials, the request fails and is never treated as anonymous.
 */
/** A UserInfo identifies the user who sends a request. */
export interface UserInfo {
  /** Holds the username. For a ServiceAccount, it is `system:serviceaccount:NAMESPACE:NAME`. */
  readonly name: string
  /** Identifies the user uniquely, even if the name is reused. */
  readonly uid?: string
  /** Lists all of the user's groups. Include `system:authenticated` if the user needs that group's permissions. */
  readonly groups: readonly string[]
  /** Holds additional attributes for authorizers and admission webhooks. */
  readonly extra?: Readonly<Record<string, readonly string[]>>
}

/** Holds the parts of a request that can prove the user's identity. */
export interface Credentials {
  /** Returns the value of a request header. The name must be lowercase. */
  header(name: string): string | undefined
  /** Holds the subject of the client certificate, if the client presented one that was verified against --client-ca-file. */
  readonly certificate?: {
    readonly commonName: string
    readonly organizations: readonly string[]
    readonly uid?: string
    readonly credentialId?: string
    readonly notAfter?: Date
  }
  /** Holds the reason why the client's certificate is not trusted, in the words of Go's x509 package. */
  readonly untrustedCertificate?: string
  /** Is set if the client certificate was verified against --requestheader-client-ca-file, so the client is a front proxy. */
  readonly frontProxyCertificate?: { readonly commonName: string }
  /** Returns the lowercase names of all headers, so that an authenticator can find them by prefix (x-remote-extra-*). */
  headerNames?(): Iterable<string>
  /** Returns each value of a header separately, as it was sent, because group names can contain commas. The name must be lowercase. */
  headerValues?(name: string): readonly string[]
}

/** An Authenticator identifies the user from one type of credentials. */
export interface Authenticator {
  readonly name: string
  /**
   * Returns the user, or undefined if the request has no credentials of this type. Throws an Unauthorized StatusError if the credentials
   * are of this type but invalid. Return cached results synchronously, because this runs for every request.
   */
  authenticate(credentials: Credentials): UserInfo | undefined | Promise<UserInfo | undefined>
}

export const anonymous: UserInfo = { name: 'system:anonymous', groups: ['system:unauthenticated'] }
