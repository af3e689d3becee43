/** Reads only the CRDs that discovery does not describe well enough. With their schemas, all CRDs can take over 100 MB. */
import type { KubeObject } from '../../api/object.js'
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'
import { resources } from '../../client/resources.js'
import { orIfNotRecorded } from '../reads/out-of-reach.js'
import { perRun } from '../snapshot/per-run.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { discoveredObjects, qualifiedName } from './custom-objects.js'
import { fieldsOf } from '../objects/fields.js'

const crds = resources.customResourceDefinitions

/** Returns at least the CRDs that have a conversion webhook or whose objects were not listed. Throws StatusError Forbidden. */
export const notableDefinitions = perRun((cluster) => orIfNotRecorded(readNotable(cluster), () => cluster.list(crds)))

async function readNotable(cluster: Snapshot): Promise<readonly CustomResourceDefinition[]> {
  const [all, { kinds }] = await Promise.all([cluster.metadata(crds), discoveredObjects(cluster)])
  const listed = new Set(kinds.map(qualifiedName))
  const notable = all.filter((each) => !listed.has(each.metadata.name ?? '') || mayHaveWebhook(each))
  const read = notable.map(async ({ metadata }) => {
    const { items } = await cluster.page(crds, { fieldSelector: `metadata.name=${metadata.name}` })
    return items.map(withoutSchemas)
  })
  return (await Promise.all(read)).flat()
}

function mayHaveWebhook({ metadata: { managedFields = [] } }: KubeObject): boolean {
  return managedFields.every(({ subresource }) => subresource) || managedFields.some(({ fieldsV1 }) => ownsConversionWebhook(fieldsV1))
}

/** Returns whether a set of managed fields includes spec.conversion.webhook. */
export function ownsConversionWebhook(fields: unknown): boolean {
  return 'f:webhook' in fieldsOf(fieldsOf(fieldsOf(fields)['f:spec'])['f:conversion'])
}

function withoutSchemas({ spec, ...definition }: CustomResourceDefinition): CustomResourceDefinition {
  return { ...definition, spec: { ...spec, versions: spec.versions.map(({ schema: _, ...version }) => version) } }
}
