/**
 * The phrases by which the doctor recognizes errors in the logs of applications. The patterns for connections overlap, but each answers
 * another question. A bundle keeps a word of these patterns only if bundle/redaction/vocabulary.json has it.
 */

/** Returns a pattern that matches any of the patterns, in any case. */
export const anyOf = (...patterns: readonly RegExp[]): RegExp => new RegExp(patterns.map(({ source }) => source).join('|'), 'i')

/** Matches the words that errors commonly have. */
export const errorPattern =
  /error|fatal|panic|exception|fail|invalid|unknown|unrecognized|denied|refused|cannot|can't|could not|unable|unbound|no such|not (?:found|set|defined|exist|permitted|allowed)|required|missing|read-only|out of memory|no space|timed out|timeout|unreachable/i

/** Matches the errors that have none of those words. */
export const alert = /\b(?:emerg|alert|crit|ERR|NOAUTH|WRONGPASS)\b|^usage:|^>>>|bad |is a directory/i

/** Matches an error after which the program tries again. */
export const retry = /\b(?:retry|retrying|attempt(?!s)|requeu|reconnecting|try again)/i

/** Matches common connection errors, and the messages of scripts that wait for a server. */
export const connectionError =
  /refused|time(?:d |-)?out|no such host|not found|notfound|not known|resol|unreachable|connect|wait|until|no route|deadline/i

/** Matches the errors of a client whose server is missing, down or slow. */
export const unreachable = anyOf(
  /connection (?:refused|reset)|ECONN|timed? ?out|deadline exceeded|no route|unreachable|unavailable|no live upstream/,
  /no such host|ENOTFOUND|bad address|not known|(?:not|n't|to) (?:connect|reach|resolve)|not be established|connection failed/,
)

/** Matches the errors of a connection that was refused or got no response, but not a setting such as "timeout=30s". */
export const noConnection =
  /refused|timed ?out|time-?out(?!\w*"?(?: ?[=:] ?| is | set to )"?\d+[a-z]*(?![\w.]))|deadline exceeded|no route|(?:can't|cannot|could not|failed to|unable to) connect/i

/** Matches the errors that every client of an address gets if its server is down. */
export const serverDown = /refused|timed? ?out|unreachable|no route/i

/** The signs of packets that do not arrive. The last two are from CoreDNS. */
export const unanswered = /time(?:d |-)?out|no route|unreachable|bad address|waiting for Kubernetes API|Still waiting on/i

/** Matches lookups that got no answer. A name that does not exist is not a DNS failure. */
export const dnsFailure = /name resolution|EAI_AGAIN|servers could be reached|server misbehaving|lookup .*time/i

/** Matches an error that is about a request to another server. */
export const failedRequest =
  /(?:HTTP\S*|status\w*|code|error|returned|answered|"|\d)\W{1,3}(?:5\d\d|404)\b|https?:\/\/|upstream|unavailable|no server|reset by peer|fetch failed/i

/** Matches an error that is about credentials. */
export const rejectedLogin = /NOAUTH|WRONGPASS|\bAUTH\b|unauthori[sz]ed|authenticat|access denied for|password|credentials|\b401\b/i

/** Matches the error for a file that does not exist. */
export const noSuchFile = /no such file|ENOENT/i
