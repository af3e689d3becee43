/**
 * A copy lacks its source's kubelet settings, and often its Secrets and ConfigMaps. It keeps a record of those that the copied workloads
 * use, so that these workloads run and all other pods are checked.
 */
import { allContainers } from '../../api/pods/containers.js'
import { ignoreNotFound } from '../../api/status.js'
import type { ConfigMap, Pod } from '../../api/types/core-v1.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import { retried, warning } from '../../base/warning.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { namespacedSysctls } from '../pods/sysctls.js'
import { environmentNeeds, type Need, volumeNeeds } from '../volumes/references.js'

/** The record is split into ConfigMaps. The name has the version of the format, and each value has one entry a line. */
export const sourceRecordPrefix = { namespace: 'kube-system', name: 'quorate-copy-source-v1' } as const
/** A reference and a sysctl have less than 1,000 bytes together, and a ConfigMap holds 1 MiB. */
const entriesPerPart = 1_000
const retryMs = 1_000

export interface CopySource {
  /** The patterns of the sysctls that every node allows. */
  readonly sysctls: readonly string[]
  /** Returns whether a copied workload uses the object and all of these keys. */
  uses(need: Need, pod: Pod): boolean
}

/** The source of a copy without a record, which can have had any object and any setting. */
export const unknownSource: CopySource = { sysctls: namespacedSysctls, uses: () => true }

/** Returns the ConfigMaps that record the references and sysctls of these pods. */
export function sourceRecord(pods: Iterable<Pod>): ConfigMap[] {
  const [references, sysctls] = [new Set<string>(), new Set<string>()]
  for (const pod of pods) {
    const needs = [...volumeNeeds(pod), ...allContainers(pod.spec).flatMap(environmentNeeds)]
    for (const entry of needs.flatMap((need) => entriesOf(need, pod))) references.add(entry)
    for (const { name } of pod.spec?.securityContext?.sysctls ?? []) sysctls.add(name)
  }
  const [allReferences, allSysctls] = [[...references], [...sysctls]]
  const length = Math.ceil(Math.max(1, references.size, sysctls.size) / entriesPerPart)
  return Array.from({ length }, (_, part) => {
    const linesOf = (entries: string[]): string => entries.slice(part * entriesPerPart, (part + 1) * entriesPerPart).join('\n')
    const metadata = { namespace: sourceRecordPrefix.namespace, name: partName(part) }
    return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { references: linesOf(allReferences), sysctls: linesOf(allSysctls) } }
  })
}

function partName(part: number): string {
  return part === 0 ? sourceRecordPrefix.name : `${sourceRecordPrefix.name}-${part}`
}

/** Waits until the API server responds, because a rejected pod is never admitted again. */
export async function readCopySource(client: Client, { clock, logger }: ComponentDeps, signal: AbortSignal): Promise<CopySource> {
  for (;;) {
    try {
      const parts = await readParts(client)
      return parts.length > 0 ? sourceOf(parts) : unknownSource
    } catch (error) {
      logger.warn(warning("Failed to read the record of the copy's source", retried), { error: messageOf(error) })
      await clock.sleep(retryMs, signal)
    }
  }
}

async function readParts(client: Client): Promise<ConfigMap[]> {
  const configMaps = client.resource<ConfigMap>(resources.configMaps)
  const parts: ConfigMap[] = []
  for (;;) {
    const part = await ignoreNotFound(configMaps.get(sourceRecordPrefix.namespace, partName(parts.length)))
    if (!part) return parts
    parts.push(part)
  }
}

function sourceOf(parts: readonly ConfigMap[]): CopySource {
  const entriesIn = (key: string): string[] => parts.flatMap(({ data }) => data?.[key]?.split('\n').filter(Boolean) ?? [])
  const references = new Set(entriesIn('references'))
  return { sysctls: entriesIn('sysctls'), uses: (need, pod) => entriesOf(need, pod).every((entry) => references.has(entry)) }
}

function entriesOf({ kind, name, keys }: Need, { metadata }: Pod): string[] {
  const object = `${kind}/${metadata.namespace}/${name}`
  return [object, ...keys.map((key) => `${object}/${key}`)]
}
