/** Wraps the authenticator and the authorizer to record their metrics under upstream's names. */
import type { Clock } from '../base/clock.js'
import type { Metrics } from '../base/metrics.js'
import type { Authenticator, UserInfo } from './authn/authenticator.js'
import type { Authorizer, Decision } from './authz/authorizer.js'

/** Exponential buckets, from 1 ms to about 16 seconds. */
const buckets = Array.from({ length: 15 }, (_, power) => 0.001 * 2 ** power)

/** Upstream's buckets for the remaining lifetime of a certificate, from 0 to 360 days. */
const lifetimeBuckets = [0, 0.5, 1, 2, 6, 12, 24, 48, 96, 168, 720, 2160, 4320, 8640].map((hours) => hours * 3600)

export function measuredAuthenticator(inner: Authenticator, metrics: Metrics, clock: Clock): Authenticator {
  const attempts = metrics.counter('authentication_attempts', 'Number of authentication attempts, by result.', ['result'])
  const durations = metrics.histogram(
    'authentication_duration_seconds',
    'Time taken to authenticate a request, in seconds.',
    ['result'],
    buckets,
  )
  const users = metrics.counter('authenticated_user_requests', 'Number of authenticated requests, by category of user.', ['username'])
  const observeLifetime = metrics
    .histogram(
      'apiserver_client_certificate_expiration_seconds',
      'Time until the client certificate of a request expires, in seconds.',
      [],
      lifetimeBuckets,
    )
    .of([])
  const recorder = (result: string) => {
    const [count, observe] = [attempts.of([result]), durations.of([result])]
    return (ms: number) => {
      count()
      observe(ms / 1000)
    }
  }
  const [succeeded, failed, broke] = [recorder('success'), recorder('failure'), recorder('error')]
  const kinds = new Map([...wellKnownUsers, 'email_id', 'other'].map((kind) => [kind, users.of([kind])]))
  const done = (user: UserInfo | undefined, ms: number) => {
    if (!user) failed(ms)
    else {
      succeeded(ms)
      kinds.get(kindOfUser(user.name))?.()
    }
    return user
  }
  const later = (asked: Promise<UserInfo | undefined>) => {
    const startMs = clock.monotonic()
    return asked.then(
      (found) => done(found, clock.monotonic() - startMs),
      (error: unknown) => {
        broke(clock.monotonic() - startMs)
        throw error
      },
    )
  }
  return {
    name: inner.name,
    authenticate(credentials) {
      const notAfter = credentials.certificate?.notAfter
      if (notAfter) observeLifetime((notAfter.getTime() - clock.now()) / 1000)
      try {
        const user = inner.authenticate(credentials)
        return user instanceof Promise ? later(user) : done(user, synchronousMs)
      } catch (error) {
        broke(synchronousMs)
        throw error
      }
    },
  }
}

/** The duration recorded for a synchronous result. It takes microseconds, which is not worth reading the clock twice per request. */
const synchronousMs = 0

const wellKnownUsers = new Set(['admin', 'client', 'kube_proxy', 'kubelet', 'system:serviceaccount:kube-system:default'])

/** Maps a username to a category, to keep personal data out of the metrics. */
function kindOfUser(name: string): string {
  if (wellKnownUsers.has(name)) return name
  return name.includes('@') ? 'email_id' : 'other'
}

export function measuredAuthorizer(inner: Authorizer, metrics: Metrics, clock: Clock): Authorizer {
  const attempts = metrics.counter('authorization_attempts_total', 'Number of authorization attempts, by result.', ['result'])
  const durations = metrics.histogram(
    'authorization_duration_seconds',
    'Time taken to authorize a request, in seconds.',
    ['result'],
    buckets,
  )
  const of = (result: string) => ({ count: attempts.of([result]), observe: durations.of([result]) })
  const results = { allow: of('allowed'), deny: of('denied'), 'no opinion': of('no-opinion') }
  const broken = of('error')
  const done = (decision: Decision, ms: number): Decision => {
    const result = decision.error !== undefined && decision.outcome !== 'allow' ? broken : results[decision.outcome]
    result.count()
    result.observe(ms / 1000)
    return decision
  }
  return {
    ...inner,
    authorize(attributes) {
      const decision = inner.authorize(attributes)
      if (!(decision instanceof Promise)) return done(decision, synchronousMs)
      const startMs = clock.monotonic()
      return decision.then((settled) => done(settled, clock.monotonic() - startMs))
    },
  }
}
