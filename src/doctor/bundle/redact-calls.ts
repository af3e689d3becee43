/** Redacts the reads of one run. Of the files and program outputs of a host, only the sources that this file lists stay whole. */
import { namespaceRange, recordsRange, uidIn } from '../../local/status/etcd-gateway.js'
import type { Finding } from '../findings/check.js'
import type { ReadObjects } from '../reads/cluster-view.js'
import { withOnlyTimes } from '../host/control-plane/etcd/stored-times.js'
import { componentNames, manifestsDirectory, parseManifest } from '../host/control-plane/manifests.js'
import { asCriLog } from '../host/pod-logs.js'
import type { HostEntry, ProgramResult } from '../host/view.js'
import { valuesOfSecrets, valuesOfSettings } from '../allowlist/credential-values.js'
import { KnownCredentials } from '../credentials/known-credentials.js'
import { type Bundle, callKey, type Outcome, recordedFunction } from './format.js'
import type { Reply } from '../reads/reply.js'
import { Names } from '../allowlist/names.js'
import { treatAll, treatObject, treatReply } from '../allowlist/objects.js'
import { Placeholders } from '../allowlist/placeholders.js'
import { privateParts } from '../allowlist/private-parts.js'
import { Redactor } from '../allowlist/redactor.js'
import type { Treatment } from '../allowlist/treatment.js'
import { defaultPasswords } from '../credentials/vocabulary.js'

/** The reads and causes of a run, before redaction. */
interface LiveRun extends Pick<Bundle, 'server' | 'machines'> {
  readonly calls: ReadonlyMap<string, Outcome>
  readonly objects: readonly ReadObjects[]
  readonly secrets: readonly unknown[]
  readonly roots: readonly Finding[]
}

/** The same run without credentials. A path can contain the value of a variable, so `calls` has only the reads that a replay has made. */
export interface RedactedRun extends Pick<Bundle, 'server' | 'machines' | 'calls'> {
  /** Returns the outcome of a read. A check can build the key from redacted data, so it may contain placeholders. */
  outcomeOf(key: string): Outcome | undefined
  text(text: string): string
  restore(text: string): string
}

export function redactRun({ server, machines, calls, objects, secrets, roots }: LiveRun): RedactedRun {
  const names = new Names()
  if (server !== undefined) names.name(new URL(server).host)
  treatFacts(machines, names)
  for (const [key, outcome] of calls) treatOutcome(key, outcome, names)
  const values = [...valuesOfSecrets(secrets), ...valuesOfSettings(objects, names.aliases)]
  const withheld = new Set([...privateParts(objects, names), ...values])
  names.learnMistakes(roots, withheld)
  const placeholders = new Placeholders()
  const redactor = new Redactor(names, placeholders, withheld, new KnownCredentials(values, names, defaultPasswords))
  const replayed: Record<string, Outcome> = {}
  return {
    server: server && redactor.url(server),
    machines: treatFacts(machines, redactor) as LiveRun['machines'],
    calls: replayed,
    outcomeOf(key) {
      const parts = JSON.parse(key) as readonly unknown[]
      const encode = parts[0] === 'GET' ? encodeURIComponent : String
      const liveKey = callKey(...parts.map((part) => (typeof part === 'string' ? placeholders.restore(part, encode) : part)))
      const outcome = calls.get(liveKey)
      if (outcome) replayed[key] ??= treatOutcome(liveKey, outcome, redactor)
      return replayed[key]
    },
    text: (text) => redactor.text(text),
    restore: (text) => placeholders.restore(text),
  }
}

function treatOutcome(key: string, { value, error }: Outcome, treatment: Treatment): Outcome {
  if (error) return { error: { ...error, message: treatment.text(error.message) } }
  const parts = JSON.parse(key) as readonly string[]
  const [kind, , path = ''] = parts
  // Keep the path, because the doctor reads only files that a known flag or field names.
  if (kind === 'file' || kind === 'list') treatment.name(path)
  if (value === undefined) return {}
  if (kind === 'GET') return { value: treatReply(parts, value as Reply, treatment) }
  if (kind === 'file') return { value: treatFile(path, value as string, treatment) }
  if (kind === 'list') return { value: treatEntries(value as readonly HostEntry[], treatment) }
  if (kind === 'run') return { value: treatResult(parts.slice(2), value as ProgramResult, treatment) }
  return { value: treatFacts(value, treatment) }
}

/** The kernel writes these files, and they contain no arguments or variables. */
const kernelFile = /^\/(?:proc\/(?:meminfo|swaps|sys\/net\/.+|\d+\/(?:comm|cgroup))|sys\/fs\/cgroup\/[\w.]+)$/
/** These commands print addresses, sockets, sizes, versions and names. */
const factsCommand =
  /^(?:(?:stat|ip|date|nproc|uname|getent|ss|crictl images|ctr plugins ls|\w+ --version|grep .* \/proc\/net\/tcp6|grep -aoE \/registry\/masterleases\/\S+)(?: |$)|sh -c (?:find \/proc\/|command -v ))/
const firewallCommand = /^(?:ip6?tables(?:-legacy)?(?:-save)?|nft)(?: |$)/
/** Matches the parts of a firewall rule in which an administrator can write anything. */
const firewallText = /(?<=(?:--comment|--(?:hex-)?string|-prefix|\bcomment|\bprefix) |"(?:comment|prefix)": ?)(?:"(?:[^"\\]|\\.)*"|\S+)/g

function treatFile(path: string, text: string, treatment: Treatment): string {
  if (kernelFile.test(path)) return treatment.name(text)
  if (path.startsWith('/var/log/')) return treatment.text(asCriLog(text))
  if (path === '/etc/hosts' || path.endsWith('resolv.conf'))
    return text.replace(/#.*|[^#\n]+/g, (part) => (part.startsWith('#') ? treatment.text(part) : treatment.name(part)))
  const manifest = /\bkind"?: *"?Pod\b/.test(text) ? parseManifest(path, text) : undefined
  // The text must keep its layout, so the parsed manifest only shows which of its words are fields, names and numbers.
  if (manifest && 'pod' in manifest) {
    treatObject(manifest.pod, treatment)
    treatment.name(JSON.stringify(manifest.pod, (_, value: unknown) => (typeof value === 'string' ? '' : value)))
  }
  // Treat the manifest of another program as free text, because its flags and fields can mean anything.
  const isForeign =
    (manifest || path.startsWith(manifestsDirectory)) &&
    !componentNames.some((name) => path.includes(name) || text.includes(`component: ${name}`))
  return isForeign ? treatment.text(text) : treatment.configuration(text)
}

function treatEntries(entries: readonly HostEntry[], treatment: Treatment): readonly HostEntry[] {
  return entries.map((entry) => ({ ...entry, name: treatment.name(entry.name) }))
}

function treatResult(argv: readonly string[], { code, stdout, stderr }: ProgramResult, treatment: Treatment): ProgramResult {
  return { code, stdout: treatOutput(argv.join(' '), stdout, treatment), stderr: treatment.text(stderr) }
}

function treatOutput(command: string, output: string, treatment: Treatment): string {
  if (factsCommand.test(command)) return treatment.name(output)
  if (firewallCommand.test(command)) return output.replace(firewallText, (text) => treatment.text(text))
  if (command.startsWith('journalctl ') && !command.includes('--output=export')) return treatment.text(output)
  if (!/\/v3\/(?:cluster\/member\/list|kv\/range)$/.test(command)) return treatment.configuration(output)
  const needed = withNeededValues(command, output, treatment)
  // Keep the responses of etcd's gateway, which have IDs, sizes, counts and the addresses of members.
  return needed.replace(/.+/g, (line) => (line.startsWith('{"header":') ? treatment.name(line) : treatment.text(line)))
}

/** Stored objects can contain anything. The checks need only the fence's records, the UID of a namespace, and the times of other objects. */
function withNeededValues(command: string, output: string, treatment: Treatment): string {
  if (command.includes(recordsRange.key)) return output
  const reduced = command.includes(namespaceRange.key) ? (value: string) => btoa(uidIn(value) ?? '') : withOnlyTimes
  const treatKey = (key: string): string => Buffer.from(treatment.name(Buffer.from(key, 'base64').toString())).toString('base64')
  return output.replace(/(?<="value": *")[^"]*/g, reduced).replace(/(?<="key": *")[^"]*/g, treatKey)
}

/** The fields of `Hosts`, of an `EtcdAnswer` and of a finding that the doctor fills with its own words or with names. */
const ownFields =
  /^(?:check|area|confidence|kind|namespace|node|name|role|how|cluster|directory|root|sample|alarm|id|kubernetesUid|replaced|unknownComponents|\w+Id|\w+Command)$/

/** Treats what the doctor has found out without a view or a client: the state of hosts and of the store, and the findings about access. */
function treatFacts(facts: unknown, treatment: Treatment): unknown {
  return treatAll(facts, (value, field) => {
    if (value === recordedFunction) return value
    return ownFields.test(field) && !value.includes('://') ? treatment.name(value) : treatment.text(value)
  })
}
