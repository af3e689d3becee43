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

/** The suffix is the version of the format. Each value has one entry a line. */
export const sourceRecordName = { namespace: 'kube-system', name: 'quorate-copy-source-v1' } as const
const retryMs = 1_000

export interface CopySource {
  /** The patterns of the sysctls that every node allows. */
  readonly sysctls: readonly string[]
  /** Returns whether a copied workload uses the object and all of these keys. */
  uses(need: Need, pod: Pod): boolean
}

/** The source of a copy without a record, which can have had any object and any setting. */
export const unknownSource: CopySource = { sysctls: namespacedSysctls, uses: () => true }

/** Returns the ConfigMap that records the references and sysctls of these pods. */
export function sourceRecord(pods: Iterable<Pod>): ConfigMap {
  const [references, sysctls] = [new Set<string>(), new Set<string>()]
  for (const pod of pods) {
    const needs = [...volumeNeeds(pod), ...allContainers(pod.spec).flatMap(environmentNeeds)]
    for (const entry of needs.flatMap((need) => entriesOf(need, pod))) references.add(entry)
    for (const { name } of pod.spec?.securityContext?.sysctls ?? []) sysctls.add(name)
  }
  const data = { references: [...references].join('\n'), sysctls: [...sysctls].join('\n') }
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: sourceRecordName, data }
}

/** Waits until the API server responds, because a rejected pod is never admitted again. */
export async function readCopySource(client: Client, { clock, logger }: ComponentDeps, signal: AbortSignal): Promise<CopySource> {
  const { namespace, name } = sourceRecordName
  for (;;) {
    try {
      const record = await ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get(namespace, name))
      return record ? sourceOf(record) : unknownSource
    } catch (error) {
      logger.warn(warning("Failed to read the record of the copy's source", retried), { error: messageOf(error) })
      await clock.sleep(retryMs, signal)
    }
  }
}

function sourceOf({ data }: ConfigMap): CopySource {
  const references = new Set(data?.references?.split('\n'))
  return {
    sysctls: data?.sysctls ? data.sysctls.split('\n') : [],
    uses: (need, pod) => entriesOf(need, pod).every((entry) => references.has(entry)),
  }
}

function entriesOf({ kind, name, keys }: Need, { metadata }: Pod): string[] {
  const object = `${kind}/${metadata.namespace}/${name}`
  return [object, ...keys.map((key) => `${object}/${key}`)]
}
