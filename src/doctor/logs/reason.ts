/** Reduces another program's message to the reason that it gives. */
import { withoutFraming } from './log-framing.js'
import { anyOf } from './phrases.js'
import { bounded } from './facts.js'

/** Matches the parts that say only how an error traveled, or that differ between its occurrences. */
const noise = new RegExp(
  anyOf(
    /^\(combined from similar events\): |^(?:Caused by: |\[cause\]: |---> |Exception in thread "[^"]*" )/,
    /rpc error: code = \w+ desc = (?=\S)|transport: Error while dialing:? /,
    /(?:[,.;] (?:\w+ )?| ?[([]|\b)(?:request|(?:req|request|trace|correlation)[ _-]?id)[:=] ?"?(?=[a-z/-]{0,40}\d)[\w/+=-]{16,}"?[)\]]?/,
  ),
  'gi',
)
/** gRPC quotes the error of a connection. */
const grpcConnection = /connection error: desc = "(.*)"/
const exceptionPackage = /^(?:[a-z]\w*\.)+(?=[A-Z][\w$]+(?::|$))/

/** Matches a part that says only which operation failed. */
const operation = anyOf(
  /^(?:(?:failed|unable) to|could ?n[o']t|can ?not|can't|error|while) |\b(?:failed|error|error occurred)(?: \(\S+\))?$/,
  /^(?!missing|pending|nothing|something|string|conflicting|dangling|trailing)[a-z]{2,}ing /,
)
/** A part with one of these words states a fact, however it starts. */
const statement = /\b(?:is|are|was|were|has|have|does|must|because|due to|invalid|denied|refused|exceeded|timed out|no such|not found)\b/i
/** Matches the request in an error of Go's HTTP client. Its group is the host. */
const request = /^(?:Get|Post|Put|Patch|Delete|Head) "?\w+:\/\/(?:[^/]*@)?([^/:"]+)\S*$/
/** Matches a quoted name, a path, a host or an address. */
const subject = /"[^"]+"|'[^' ]+'|\/[\w.-]+\/|(?:^|[ (])\/\w|\w\/\w{2}|\w\.\w+\.\w|\w:\d{2,5}\b|lookup \w/
/** A hash or a generated ID tells the reader nothing. */
const opaqueId = /(?<!\S)\S*?[a-z\d]{32}\S*/g
/** Matches a quoted text, a separator of Go's wrapped errors, or the end of the first sentence. */
const boundary = /"(?:[^"\\]|\\.)*"|: |[.!;] /g

/** A shorter reason, such as "context deadline exceeded" or a mere value, makes no sense without its operation. */
const reasonWordsMin = 4
/** A reason that names no subject needs its operation unless it is a whole sentence. */
const sentenceWordsMin = 9

/**
 * Returns the innermost reason of an error or a log line, in one line, without log prefixes, request IDs and wrappers such as "failed to
 * start: ". A wrapper stays if the reason needs its subject. The result can have credentials, and can be longer than a headline.
 *
 * @example reasonOf('failed to sync: failed to reach db:5432: connection refused') === 'failed to reach db:5432: connection refused'
 */
export function reasonOf(message: string): string {
  const line = bounded(withoutFraming(message)).replace(/\s+/g, ' ')
  const parts = partsOf(line.replace(grpcConnection, '$1').replace(noise, '').replace(exceptionPackage, '').trim() || line)
  const textFrom = (at: number): string => parts.slice(at).join(': ')
  const wrappers = parts.flatMap((part, at) => (at < parts.length - 1 && isWrapper(part, textFrom(at + 1)) ? [at] : []))
  const needed = neededWrapper(parts, wrappers)
  return parts.filter((_, at) => at === needed || !wrappers.includes(at)).join(': ')
}

/** Splits the first sentence at each colon outside quotes. The last part has all other sentences. */
function partsOf(text: string): readonly string[] {
  const parts: string[] = []
  let from = 0
  for (const { 0: found, index } of text.matchAll(boundary)) {
    if (found.startsWith('"')) continue
    if (found !== ': ') break
    parts.push(text.slice(from, index))
    from = index + found.length
  }
  return [...parts, text.slice(from)]
}

function isWrapper(part: string, rest: string): boolean {
  const host = request.exec(part)?.[1]
  return host ? rest.includes(host) : operation.test(part) && !statement.test(part)
}

const hasSubject = (text: string): boolean => subject.test(text.replace(opaqueId, ''))

/** Returns the position of the one wrapper without which the reason would not say what failed, if any. */
function neededWrapper(parts: readonly string[], wrappers: readonly number[]): number | undefined {
  const reason = parts.slice((wrappers.at(-1) ?? 0) + 1).join(': ')
  const words = reason.split(' ').length
  const innermost = wrappers.findLast((at) => parts[at]?.includes(' '))
  if (words < reasonWordsMin && hasSubject(reason)) return innermost
  if (hasSubject(reason)) return undefined
  return wrappers.findLast((at) => hasSubject(parts[at] ?? '')) ?? (words < sentenceWordsMin ? innermost : undefined)
}
