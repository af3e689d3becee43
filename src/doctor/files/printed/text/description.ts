/** Finds the extent of the output of `kubectl describe`. It relies on the names of fields, because pastes often lose their indentation. */
import { isCommand } from './command.js'
import { eventRowOf, isEventHeading } from './event-row.js'
import { isFence, isFiller, isLogEntry, type Line } from './line.js'
import { headingOf } from './table.js'

const names = (list: string): readonly string[] => list.split(/,\s*/)

/** The fields that no log or other tool prints, so that a description may start with them if its head was cut off. */
const typicalFields: ReadonlySet<string> = new Set(
  names(`Controlled By, Init Containers, Containers, Container ID, Image ID, Host Port, Host Ports, Last State, Exit Code, Restart Count,
  Liveness, Readiness, Mounts, QoS Class, Node-Selectors, Tolerations, Start Time, Service Account, Pod Template, StrategyType, Taints,
  Unschedulable, Allocatable, Conditions, TargetPort, Session Affinity, Access Modes, VolumeMode, Used By, Mounted By, ClaimName,
  SecretName, TokenExpirationSeconds, NewReplicaSet, OldReplicaSets, Environment Variables from`),
)
const fields: ReadonlySet<string> = new Set([
  ...typicalFields,
  ...names(`Name, Namespace, Labels, Annotations, CreationTimestamp, Priority, Priority Class Name, PriorityClassName, Node, Status, IP, IPs,
  Reason, Message, Image, Port, Ports, Command, Args, State, Started, Finished, Ready, Limits, Requests, Startup, Environment, Volumes, Type,
  Optional, ReadOnly, Selector, Replicas, Pods Status, Roles, Lease, Addresses, Capacity, System Info, PodCIDR, Non-terminated Pods,
  Allocated resources, Endpoints, NodePort, StorageClass, Volume, Finalizers, Claim, Reclaim Policy, Source, IsDefaultClass, Provisioner,
  VolumeBindingMode, Reference, Metrics, Min replicas, Max replicas, API Version, Kind, Metadata, Spec`),
])

/** Returns the name and the value of a line such as "Exit Code:  1". */
export function fieldIn(text: string): readonly [name: string, value: string] | undefined {
  const [, name, value = ''] = /^([A-Za-z_][\w ./()-]{0,120}):(?: +(.*)|$)/.exec(text) ?? []
  return name === undefined ? undefined : [name, value]
}

const nameIn = (line: Line | undefined): string => fieldIn(line?.text ?? '')?.[0] ?? ''
const following = (lines: readonly Line[], at: number, count: number): readonly Line[] =>
  lines.slice(at + 1, at + 1 + count).filter((line) => !isFiller(line))

/** A volume has the field Name too, but none of these after it. */
function startsWithName(lines: readonly Line[], at: number): boolean {
  if (nameIn(lines[at]) !== 'Name') return false
  return /^(?:Namespace|Roles?|Labels|IsDefaultClass|Priority|Node|Status)$/.test(nameIn(following(lines, at, 3)[0]))
}

/** A description that was cut needs this many fields among its first lines, one of which must be typical. */
const fieldsMin = 2
const sampleLines = 10

export function startsDescription(lines: readonly Line[], at: number): boolean {
  if (startsWithName(lines, at)) return true
  const isContainerName = nameIn(lines[at]) !== '' && nameIn(lines[at + 1]) === 'Container ID'
  if (!fields.has(nameIn(lines[at])) && !isContainerName) return false
  const sample = lines.slice(at, at + sampleLines)
  if (nameIn(sample[0]) === 'Conditions' && /^Type +Status/.test(sample[1]?.text ?? '')) return true
  if (/^State: +(?:Waiting|Terminated)$/.test(sample[0]?.text ?? '') && nameIn(sample[1]) === 'Reason') return true
  const known = new Set(sample.map(nameIn).filter((name) => fields.has(name)))
  return known.size >= fieldsMin && [...known].some((name) => typicalFields.has(name))
}

/** Without indentation, only a later field shows that a line still belongs to the description. */
const gapMax = 60

/** Returns the index of the first line after the fields of the description that starts at `start`. */
export function endOfDescription(lines: readonly Line[], start: number): number {
  let margin = Math.min(...following(lines, start, sampleLines).map(({ indent }) => indent))
  let end = start + 1
  let isIndented = false
  let isInData = false
  for (let at = end; at < lines.length && (isInData || at - end < gapMax); at++) {
    const line = lines[at] as Line
    // The values of a ConfigMap can be any text.
    isInData ||= line.text === '====' && lines[at - 1]?.text === 'Data'
    const isDeeper = line.indent > margin
    if (nameIn(line) === 'Events' || startsWithName(lines, at)) return isInData || !isIndented || at - end < 3 ? at : end
    if (!isDeeper && (isCommand(line.text) || isFence(line))) return isInData ? at : end
    if (isInData || isFiller(line)) continue
    if (isEventHeading(line.text) || eventRowOf(line.text) || headingOf(line.text)) break
    isIndented ||= isDeeper
    // An annotation can have its JSON on the next line.
    const isEntry = isLogEntry(line) && !lines[at - 1]?.text.endsWith(':')
    if (isDeeper || isOwnLine(line)) {
      margin = Math.min(margin, line.indent)
      end = at + 1
    } else if (isEntry || (isIndented && !continuesMessage(lines, at, margin))) {
      break
    }
  }
  return end
}

/** Other kinds have other fields, but kubectl pads their values. */
const isOwnLine = (line: Line): boolean =>
  fields.has(nameIn(line)) ||
  /^[A-Z][\w -]{0,50}:(?: {2}|$| \d+$)|^[A-Za-z]+ +(?:True|False|Unknown)\b|^Data$|^Resource +Used|^[a-z][\w./-]* {2,}\d\S* {2,}\d\S*$/.test(
    line.text,
  )

/** kubectl does not indent the later lines of a container's termination message. */
function continuesMessage(lines: readonly Line[], at: number, margin: number): boolean {
  const next = lines.slice(at, at + gapMax).find((line) => line.indent > margin && fields.has(nameIn(line)))
  return nameIn(next) === 'Exit Code'
}
