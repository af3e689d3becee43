/** Finds the credentials that their position gives away: in a command line, a statement, a header, a query or a sentence. */
import { vocabulary } from './vocabulary.js'
import { looksRandom } from './randomness.js'
import { groupSpans, type Span } from './spans.js'

/** A quote, which may be escaped once or twice. */
const quote = String.raw`\\{0,3}["']`
const maybeQuote = `(?:${quote})?`
/** Separates the words of a command line, also where Python, JSON or Node.js print them as a list. */
const gap = `(?:${quote}, ?| {1,8})`
/** Within plain quotes, an escaped quote is a part of the value. */
const quoted = String.raw`"((?:[^"\\\n]|\\.){1,256})"|\\{0,3}"([^"\n]{1,256}?)\\{0,3}"|'([^'\n]{1,256})'`
const wordEnd = String.raw`(?=[:;,\])]{0,2}(?:[\s"'\\]|$))`
const bare = String.raw`([^\s"'\\]{1,256}?)${wordEnd}`
const argument = `(?:${quoted}|(?!-)${bare})`
const wordStart = String.raw`(?<=[\s"'[])`

/** Matches a program and its arguments before the one that matters. A pipe or a list of commands starts another program. */
const programUpTo = (programs: string): string => String.raw`(?<![\w-])(?:${programs})(?=[\s"'])(?:(?!; | \|| &&).){0,400}?${wordStart}`

/** The flags that take a password only in these programs. The same flag is a port, a path or a patch in others. */
const passwordFlags: readonly (readonly [programs: string, flags: string])[] = [
  [`(?:docker|podman|nerdctl|buildah|skopeo|crane|oras|registry|az|acr|oc|cf)${gap}${maybeQuote}login`, '-p'],
  ['mongo(?:sh|dump|restore|import|export)?|cqlsh|rabbitmqadmin', '-p'],
  ['(?:redis|valkey|keydb)-(?:cli|benchmark)', '-a|--pass'],
  ['sqlcmd|bcp|mosquitto_[ps]ub|ipmitool', '-P'],
  ['ldap(?:search|add|modify|delete|whoami|passwd)', '-w'],
  ['k3s|rke2', '-t'],
  ['keytool|jarsigner', '-(?:src|dest)?(?:store|key)pass'],
]

/** These positions hold a credential even if it is an ordinary word. */
const inCommands: readonly RegExp[] = [
  ...passwordFlags.map(([programs, flags]) => `${programUpTo(programs)}(?:${flags})(?:=|${gap})${argument}`),
  String.raw`\bsshpass${gap}${maybeQuote}-p${gap}?${argument}`,
  // MySQL's clients prompt for the password if a space follows the flag.
  String.raw`${programUpTo('mysql[a-z]{0,8}|mariadb(?:-[a-z]{1,8})?')}-p(?!${quote}[,\]])(?:${quoted}|${bare})`,
  // A user and a password in one argument.
  String.raw`${programUpTo('curl|etcdctl|crictl|skopeo|ctr')}(?:-[a-zA-Z]{0,6}[uU]|--(?:proxy-)?user|--(?:src-|dest-)?creds)(?:=|${gap})?${maybeQuote}[\w.@-]{0,128}:${bare}`,
  String.raw`-pass(?:in|out|word)?${gap}${maybeQuote}pass:${bare}`,
].map((form) => new RegExp(form, 'dg'))

const credentialName = `(?:passw(?:or)?d|passphrase|token|(?:api|access|secret|private|certificate|encryption|license)[_-]?key|client[_-]?secret)`

/** These positions also hold a credential whatever it looks like. Their keywords can have any case. */
const inStatements: readonly RegExp[] = [
  String.raw`(?<![\w-])(?:password|passphrase|identified (?:with \w{1,40} )?by) (?:${quoted})`,
  String.raw`password ?= ?(?:${quoted})`,
  // Redis repeats a command that it does not know, and its clients attach the command to an error.
  String.raw`['\x60]auth['\x60], with args beginning with: (?:['\x60][^'\x60\n]{1,256}['\x60],? (?=['\x60]))?['\x60]([^'\x60\n]{1,256})`,
  String.raw`\bauth${quote},\s{0,20}${maybeQuote}args${maybeQuote}: ?\[ ?(?:${quote}[^"'\n]{1,256}${quote}, ?)?(?:${quoted})`,
  // The user of a URL is a token if it has no password. A query can have a signature or a key.
  String.raw`://([\w.~%-]{20,256})(?::x-oauth-basic)?@`,
  String.raw`(?:[?&]|\\u0026|&amp;)(?:[\w-]{0,40}(?:signature|hmac|jwt)|sig|key|code|auth)=([^\s"'\\&]{8,2048}?)(?=&|${wordEnd})`,
  String.raw`\bcookie${maybeQuote}: ?\[?${maybeQuote}((?:[\w.-]{1,64}=[^\s"'\\;]{0,1024}; ){0,20}[\w.-]{1,64}=[^\s"'\\;\]]{1,1024})`,
].map((form) => new RegExp(form, 'dgi'))

/** A sentence can have the same words, as in "--token is required" and "AUTH failed". */
const likeSentences: readonly RegExp[] = [
  new RegExp(String.raw`(?<![\w-])--[\w-]{0,40}${credentialName}${gap}${argument}`, 'dgi'),
  // A field of YAML or of an object of JavaScript. In "cannot get token: x509: expired" and "Secret shop/token: gone", it is none.
  new RegExp(
    String.raw`(?<![\w./-])[\w.-]{0,40}${credentialName}${maybeQuote}: (?:${quoted}|(?![a-z]+ [a-z]|\d{1,3}\b|[[{|>])([^\s"'\\,}]{1,256})(?<!:)(?![^\s"'\\,}]))`,
    'dgi',
  ),
  new RegExp(String.raw`\b(?:requirepass|masterauth|aws_secret_access_key|aws_session_token)${gap}${argument}`, 'dg'),
  new RegExp(String.raw`(?<![\w-])AUTH${gap}(?:(?:default|PLAIN|LOGIN) )?${argument}`, 'dg'),
]
const isProse = (word: string): boolean => vocabulary.has(word.replace(/\.$/, '').toLowerCase()) || /^[a-z]+(?:ed|ing|ly)\.?$/.test(word)

/** A label often introduces the name of an object or the next error, so only a random word counts after it. */
const afterLabels: readonly RegExp[] = [
  String.raw`(?:${credentialName}|secret|credentials?|\bkey|\bbearer)${maybeQuote}(?: (?:is|was|provided))?(?:: ?\[?| |=)${maybeQuote}(?!/)([a-z\d+/_]{12,512}={0,2}|[\da-f]{8}-[\da-f-]{27})(?![\w-]|[./:]\w)`,
].map((form) => new RegExp(form, 'dgi'))

const afterBasic = /\bbasic ([a-z\d+/]{8,1024}={0,2})/dgi
const isLogin = (encoded: string): boolean => /^[ -~]*:[ -~]+$/.test(Buffer.from(encoded, 'base64').toString())

/** Matches the text that a script, a manual or a program has in the place of a credential. */
const standIn =
  /^(?:\$\{?[A-Z_][A-Z\d_]*\}?$|\$\(|\*+$|<[\w -]+>?$|\[?(?:REDACTED|MASKED|FILTERED)\]?$|(?:[A-Z]+_)?(?:TOKEN|KEY|PASSWORD|VALUE)\.?$)/

/** Returns the span of each credential that the words before it announce. */
export function inPositions(text: string): readonly Span[] {
  return [
    ...groupSpans(text, [...inCommands, ...inStatements]),
    ...groupSpans(text, likeSentences, (word) => !isProse(word)),
    ...groupSpans(text, afterLabels, looksRandom),
    ...groupSpans(text, [afterBasic], isLogin),
  ].filter((span) => !standIn.test(text.slice(...span)))
}
