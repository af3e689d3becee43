/** Recognizes the same error in several workloads. */
import type { Pod } from '../../api/types/core-v1.js'
import type { Finding } from '../findings/check.js'
import { stopCodes } from '../checks/application/crash-analysis.js'
import { quotedFrom } from '../logs/evidence.js'
import { errorLine, isErrorLine } from '../logs/log-lines.js'
import { factOf, isFailedConnection } from '../logs/facts.js'
import { errorSignature } from '../logs/signature.js'
import { statusesOf } from '../objects/workloads.js'

/** An error needs this many words to be compared, because programs log "exit status 1" or "startup failed" for any reason. */
const wordsMin = 4
const address = /^[\w.-]+:\d+$/
/** Matches an address that means the same in every namespace. A resolver, a loopback address or "db-0.db" identifies no server. */
const globalAddress = /^(?!127\.|0\.|[\w-]+-\d+\.[\w-]+:)[\w-]+\.[\w.-]+:(?!53$)\d+$|\.[\w-]+\.(?:com|net|org|internal|local|svc)$/

/** Returns a key that is equal for findings that fail with the same error, or undefined if the log does not say why the pod fails. */
export function errorKeyOf({ about, evidence, isLogged, isLatent }: Finding, pod?: Pod): string | undefined {
  const lines = quotedFrom('log', evidence)
  const line = errorLine(lines)
  if (!line || isLatent || about[0]?.kind === 'Connections' || !(isLogged || (pod && failsByItself(pod, lines)))) return undefined
  const words = errorSignature(line).split(' ')
  const scope = words.some((word) => globalAddress.test(word)) ? '' : about[0]?.namespace
  const servers = words.filter((word) => address.test(word) && globalAddress.test(word))
  // Compare only the address, because each client library has its own words for a server that does not respond.
  if (servers.length > 0 && isFailedConnection(factOf(line))) return servers.join()
  return words.length < wordsMin ? undefined : `${scope}/${words.join(' ')}`
}

/** Returns false for a container that was killed, as for its memory, because the errors in its log are incidental. */
function failsByItself(pod: Pod, lines: readonly string[]): boolean {
  const ends = statusesOf(pod).flatMap(
    ({ state, lastState }) => (state?.terminated?.exitCode ? state.terminated : lastState?.terminated) ?? [],
  )
  return ends.length > 0 ? ends.some(({ exitCode }) => !stopCodes.has(exitCode)) : isErrorLine(lines.at(-1) ?? '')
}
