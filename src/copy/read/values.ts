/** Removes the values that can be confidential from built-in objects. Names, labels, images and addresses stay. */
import { hash } from 'node:crypto'
import type { UnknownObject } from '../../api/object.js'
import type { ResourceClaim } from '../../api/types/resource-v1.js'
import { configMirrorAnnotation } from '../../api/well-known.js'
import { isRecord } from '../../base/record.js'
import { keepsAnnotation } from './annotations.js'
import { ConfigMaps } from './config-maps.js'
import { removeData } from './data.js'
import { recordEnforcedSince } from './enforced-since.js'
import { sleepSeconds } from './sleeps.js'
import { recordVotes } from './votes.js'

type Fields = Record<string, unknown>

/** The placeholder of each value, by its digest. It is shared, so that a copy and the changes to it agree. */
const placeholders = new Map<string, string>()

/**
 * Returns the same placeholder for equal values, and different ones for different values. Revisions often differ only in a variable, and a
 * Deployment would roll back to the oldest ReplicaSet that looks like its template. Unlike a hash, a number cannot confirm a guess.
 */
function placeholderOf(value: unknown): unknown {
  if (typeof value !== 'string' || value === '') return value
  const digest = hash('sha256', value, 'base64')
  if (!placeholders.has(digest)) placeholders.set(digest, `removed-${placeholders.size + 1}`)
  return placeholders.get(digest)
}

/** Returns whether a value, or any of its parts, is a placeholder. */
export function hasPlaceholder(value: unknown): boolean {
  return /"removed-\d+"/.test(JSON.stringify(value))
}

const knownParameters = /^(?:type|skuname|storageaccounttype|replication-type|zones?|(?:csi\.storage\.k8s\.io\/)?fstype)$/i
const controlPlanePods = /^(?:etcd|kube-apiserver|kube-controller-manager|kube-scheduler)-/
/** The flags that a control plane keeps, each with the form of its value. Any static pod can have flags of these names. */
const knownFlags: readonly (readonly [flag: RegExp, value: RegExp])[] = [
  [/^--(?:etcd-servers|initial-cluster)$/, /^(?:(?:[\w.-]+=)?(?:\w+:\/\/[\w.:[\]$()-]+|[\w.-]+:\d+)\/?(?:,|$))+$/],
  [/^--(?:service-cluster-ip-range|cluster-cidr)$/, /^(?:[\da-f.:]+\/\d+(?:,|$))+$/i],
  [/^--config$/, /^\/[\w./-]+$/],
  [
    /^--(?:node-monitor-[a-z-]+|[a-z-]+-eviction-rate|large-cluster-size-threshold|unhealthy-zone-threshold|default-[a-z-]+-toleration-seconds|leader-elect[a-z-]*)$/,
    /^(?:true|false|[\d.]+|(?:[\d.]+(?:ms|[hms]))+)$/,
  ],
]

/** Removes the values of a decoded object or a manifest in place, and returns it. */
export function removeValues(object: UnknownObject): UnknownObject {
  return removeValuesWith(object, new ConfigMaps())
}

/** Does the same for a source that has ConfigMaps, which hold a part of the settings from which a copy keeps facts. */
export function removeValuesWith(object: UnknownObject, configMaps: ConfigMaps): UnknownObject {
  const { kind, metadata } = object
  recordVotes(object, configMaps)
  if (kind === 'ConfigMap' || kind === 'Secret') removeData(object)
  if (kind === 'ResourceClaim')
    for (const device of (object as Partial<ResourceClaim>).status?.devices ?? []) delete (device as { data?: unknown }).data
  if (kind === 'Namespace' && metadata.uid) recordEnforcedSince(object)
  if (kind === 'ControllerRevision' && !metadata.uid) delete object.data
  const isControlPlane =
    metadata.annotations?.[configMirrorAnnotation] !== undefined ||
    (metadata.namespace === 'kube-system' && (metadata.labels?.tier === 'control-plane' || controlPlanePods.test(metadata.name ?? '')))
  // The parameters in the spec of an IngressClass are a reference.
  visit(kind === 'IngressClass' ? { metadata } : object, kind === 'Pod' && isControlPlane)
  return object
}

/** Pod templates occur at many depths, so fields are recognized by their names. A label of such a name is a string, and is skipped. */
function visit(parent: object, keepsFlags: boolean): void {
  const fields = parent as Fields
  const sleeping = sleepingHookOf(fields)
  for (const [name, value] of Object.entries(fields)) {
    if (typeof value !== 'object' || value === null) continue
    if (name === 'managedFields') delete fields[name]
    else if (!Array.isArray(value)) removeFromMap(name, value as Fields, keepsFlags)
    else if (name === 'command' || name === 'args') fields[name] = commandLine(value.map(String), name === 'command', keepsFlags)
    else if (name === 'mountOptions') fields[name] = value.map(placeholderOf)
    else if (name === 'env' || name === 'httpHeaders') for (const item of value) replaceField(item, 'value', /.+/s)
    else visit(value, keepsFlags)
  }
  if (sleeping) sleeping.exec.command = sleeping.command
}

/** If the fields are those of a container whose preStop command sleeps, returns that action and a command that only sleeps as long. */
function sleepingHookOf({ lifecycle, env }: Fields): { readonly exec: Fields; readonly command: unknown[] } | undefined {
  const exec = (lifecycle as { preStop?: { exec?: Fields } } | undefined)?.preStop?.exec
  if (!Array.isArray(exec?.command)) return undefined
  const words = exec.command.map(String)
  const variables = (Array.isArray(env) ? env : []).filter(isRecord)
  const seconds = sleepSeconds(words, new Map(variables.map(({ name, value }) => [name, typeof value === 'string' ? value : ''])))
  if (seconds === 0) return undefined
  // The shell ignores the last word, which keeps different commands distinct.
  return { exec, command: ['sh', '-c', `sleep ${Math.ceil(seconds)}`, placeholderOf(JSON.stringify(words))] }
}

function removeFromMap(name: string, fields: Fields, keepsFlags: boolean): void {
  switch (name) {
    case 'annotations':
      delete fields['kubectl.kubernetes.io/last-applied-configuration']
      return replaceMembers(fields, (value, key) => (isHarmlessAnnotation(key, value) ? value : placeholderOf(value)))
    case 'parameters':
    case 'volumeAttributes':
    case 'attachmentMetadata':
    case 'options':
      return replaceMembers(fields, (value, key) => (knownParameters.test(key) ? value : placeholderOf(value)))
    case 'attributes':
    case 'capacity':
    case 'counters':
      // The scheduler reads these maps of a device. Its driver chooses their keys, which can look like the names of fields.
      return
    case 'opaque':
      fields.parameters = {}
      return
    case 'terminated':
    case 'waiting':
      delete fields.message
      return
    case 'gitRepo':
      return replaceField(fields, 'repository', /.+/s)
    case 'clientConfig':
      return replaceField(fields, 'url', /(?<=^https:\/\/[^/]+\/).+/s)
    case 'httpGet':
      replaceField(fields, 'path', /(?<=\?).+/s)
  }
  visit(fields, keepsFlags)
}

function isHarmlessAnnotation(key: string, value: unknown): boolean {
  return value === 'true' || value === 'false' || keepsAnnotation(key)
}

/** Returns the words with only the executable and the names of long flags left. Any other word can be a credential. */
function commandLine(words: readonly string[], hasExecutable: boolean, keepsFlags: boolean): unknown[] {
  return words.map((word, at) => {
    if (at === 0 && hasExecutable && /^[\w./-]+$/.test(word)) return word
    const [, flag, value] = /^(--[a-z][a-z-]*)(?:=(.*))?$/s.exec(word) ?? []
    const withoutUser = (text: string): string => text.replace(/\/\/[^/,]*@/g, '//')
    if (keepsFlags && isKnownFlag(flag ?? words[at - 1] ?? '', withoutUser(value ?? word))) return withoutUser(word)
    if (flag === undefined) return placeholderOf(word)
    return value === undefined ? flag : `${flag}=${String(placeholderOf(value))}`
  })
}

function isKnownFlag(flag: string, value: string): boolean {
  return knownFlags.some(([name, form]) => name.test(flag) && form.test(value))
}

function replaceMembers(map: unknown, replace: (value: unknown, key: string) => unknown): void {
  if (isRecord(map)) for (const [key, value] of Object.entries(map)) (map as Fields)[key] = replace(value, key)
}

/** Replaces the part of a string field that matches. */
function replaceField(fields: Fields | null, name: string, part: RegExp): void {
  const value = fields?.[name]
  if (fields && typeof value === 'string') fields[name] = value.replace(part, (text) => String(placeholderOf(text)))
}
