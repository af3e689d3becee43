/** Recognizes the same error in several workloads. */
import type { Pod } from '../../api/types/core-v1.js'
import type { Finding } from '../check.js'
import { serverDown } from '../error-patterns.js'
import { errorSignature } from '../error-signature.js'
import { quotedFrom } from '../evidence.js'
import { errorLine, isErrorLine } from '../log-lines.js'

/** Programs fail with "exit status 1" or "startup failed" for any reason. */
const wordsMin = 4
const address = /^[\w.-]+:\d+$/
/** Matches an address that means the same in every namespace. A resolver, a loopback address or "db-0.db" identifies no server. */
const globalAddress = /^(?!127\.|0\.|[\w-]+-\d+\.[\w-]+:)[\w-]+\.[\w.-]+:(?!53$)\d+$|\.[\w-]+\.(?:com|net|org|internal|local|svc)$/
/** The exit codes of a graceful exit, SIGKILL and SIGTERM. */
const stopCodes: ReadonlySet<number> = new Set([0, 137, 143])

/** Returns a key that is equal for findings that fail with the same error, or undefined if the log does not say why the pod fails. */
export function errorKeyOf({ about, evidence, isLogged, isLatent }: Finding, pod?: Pod): string | undefined {
  const lines = quotedFrom('log', evidence)
  const line = errorLine(lines)
  if (!line || isLatent || !(isLogged || (pod && failsByItself(pod, lines)))) return undefined
  const words = errorSignature(line).split(' ')
  const scope = words.some((word) => globalAddress.test(word)) ? '' : about[0]?.namespace
  const servers = words.filter((word) => address.test(word) && globalAddress.test(word))
  // Each client library has its own words for a server that does not respond.
  if (servers.length > 0 && serverDown.test(line)) return servers.join()
  return words.length < wordsMin ? undefined : `${scope}/${words.join(' ')}`
}

/** The errors in the log of a container that was killed, as for its memory, are incidental. */
function failsByItself({ status }: Pod, lines: readonly string[]): boolean {
  const ends = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].flatMap(
    ({ state, lastState }) => (state?.terminated?.exitCode ? state.terminated : lastState?.terminated) ?? [],
  )
  return ends.length > 0 ? ends.some(({ exitCode }) => !stopCodes.has(exitCode)) : isErrorLine(lines.at(-1) ?? '')
}
