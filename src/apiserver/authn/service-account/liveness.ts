import type { KubeObject } from '../../../api/object.js'
import type { Secret } from '../../../api/types/core-v1.js'
import type { Clock } from '../../../base/clock.js'
import { resources } from '../../../client/resources.js'
import type { ServerAccess } from '../../access.js'
import { liveObject } from '../../live-objects.js'
import type { TokenClaims } from './claims.js'
import { legacyUse } from './legacy-use.js'

/** The allowed clock skew between nodes. It matches go-jose's default, which upstream uses. */
export const leewaySeconds = 60

/** The reason why a token is invalid, or undefined if it is valid. */
type Rejection = string | undefined
type Check = () => Rejection | Promise<Rejection>

const invalidated = 'service account token has been invalidated'

/** Returns a function that checks that a token's bound objects still exist with the same UIDs. */
export function tokenLiveness(deps: {
  readonly access: ServerAccess
  readonly clock: Clock
}): (claims: TokenClaims, token: string) => Rejection | Promise<Rejection> {
  const { access, clock } = deps
  const account = liveObject(access, resources.serviceAccounts)
  const pod = liveObject(access, resources.pods)
  const node = liveObject(access, resources.nodes)
  const secret = liveObject<Secret>(access, resources.secrets)
  const isInUse = legacyUse(deps)

  const isDeleted = ({ metadata: { deletionTimestamp } }: KubeObject) =>
    deletionTimestamp !== undefined && Date.parse(deletionTimestamp) + leewaySeconds * 1000 <= clock.now()
  const ofAccount = ({ namespace, account: { name, uid } }: TokenClaims, found: KubeObject | undefined): Rejection => {
    if (!found) return `serviceaccounts ${JSON.stringify(name)} not found`
    if (found.metadata.uid !== uid) return `service account UID (${found.metadata.uid}) does not match claim (${uid})`
    return isDeleted(found) ? `service account ${namespace}/${name} has been deleted` : undefined
  }
  const ofBound = (kind: string, uid: string | undefined, found: KubeObject | undefined): Rejection => {
    if (!found) return invalidated
    if (uid !== undefined && found.metadata.uid !== uid)
      return `${kind} UID (${found.metadata.uid}) does not match service account ${kind} ref claim (${uid})`
    return isDeleted(found) ? invalidated : undefined
  }
  const ofHolder = (token: string, found: Secret | undefined): Rejection => {
    if (!found || found.metadata.deletionTimestamp) return 'Token has been invalidated'
    if (found.data?.['token'] !== Buffer.from(token).toString('base64')) return "Token does not match server's copy"
    const { namespace, name } = found.metadata
    return isInUse(found) ? undefined : `the token in secret ${namespace}/${name} has been marked invalid`
  }
  return (claims, token) => {
    const { namespace, pod: ofPod, secret: ofSecret, node: ofNode } = claims
    const checks: Check[] = [() => when(account(namespace, claims.account.name), (found) => ofAccount(claims, found))]
    if (ofSecret)
      checks.push(() =>
        when(secret(namespace, ofSecret.name), (found) =>
          claims.kind === 'legacy' ? ofHolder(token, found) : ofBound('secret', ofSecret.uid, found),
        ),
      )
    // The node is checked only if the token is bound to it directly instead of to a pod.
    if (ofPod) checks.push(() => when(pod(namespace, ofPod.name), (found) => ofBound('pod', ofPod.uid, found)))
    else if (ofNode) checks.push(() => when(node('', ofNode.name), (found) => ofBound('node', ofNode.uid, found)))
    return firstRejection(checks)
  }
}

function when<T>(value: T | Promise<T>, fn: (value: T) => Rejection): Rejection | Promise<Rejection> {
  return value instanceof Promise ? value.then(fn) : fn(value)
}

/** Returns the first rejection. It stays synchronous as long as the checks do. */
function firstRejection(checks: readonly Check[], from = 0): Rejection | Promise<Rejection> {
  for (let at = from; at < checks.length; at++) {
    const rejection = checks[at]?.()
    if (rejection instanceof Promise) return rejection.then((settled) => settled ?? firstRejection(checks, at + 1))
    if (rejection !== undefined) return rejection
  }
  return undefined
}
