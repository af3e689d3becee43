import type { CustomResourceDefinition } from '../../../api/types/apiextensions-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { subjectOf } from '../../subject.js'
import { backendOf } from './backend.js'

const youngMs = 120_000
const defaultPort = 443

/** Custom resources that the API server does not serve, or cannot convert. */
export const definitions: Check = {
  id: 'definitions',
  area: 'control-plane',
  title: 'custom resources that are not served, or that nobody converts',
  async run(cluster) {
    const all = await cluster.list(resources.customResourceDefinitions)
    const settled = all.filter(({ metadata }) => cluster.nowMs - Date.parse(metadata.creationTimestamp ?? '') > youngMs)
    const findings = settled.map(async (definition) => notServed(definition) ?? (await notConverted(cluster, definition)) ?? [])
    return (await Promise.all(findings)).flat()
  },
}

function notServed(definition: CustomResourceDefinition): Finding | undefined {
  const { metadata, status } = definition
  const conditionOf = (wanted: string) => status?.conditions?.find(({ type }) => type === wanted)
  if (metadata.deletionTimestamp || conditionOf('Established')?.status === 'True') return undefined
  const names = conditionOf('NamesAccepted')
  const isTaken = names?.status === 'False'
  return {
    cause: `custom resource ${metadata.name} is not served${isTaken ? `: another definition has one of its names (${names.message})` : ''}`,
    about: [subjectOf('CustomResourceDefinition', definition)],
    evidence: (status?.conditions ?? []).map(({ type, status: is, reason, message }) => `${type} is ${is} (${reason}): ${message}`),
    remedy: isTaken
      ? sh`Delete the other definition, or give this one other names: kubectl get crd | grep ${definition.spec.group}`
      : sh`kubectl describe crd ${metadata.name}`,
  }
}

async function notConverted(cluster: ClusterView, definition: CustomResourceDefinition): Promise<Finding | undefined> {
  const { conversion, versions } = definition.spec
  const service = conversion?.strategy === 'Webhook' ? conversion.webhook?.clientConfig?.service : undefined
  // With a single version there is nothing to convert.
  if (!service || versions.length < 2) return undefined
  const { namespace, name, port = defaultPort } = service
  const { fault, because } = await backendOf(cluster, { namespace, name, port })
  if (!fault) return undefined
  return {
    cause: `objects of ${definition.metadata.name} cannot be converted between its versions: ${fault}`,
    about: [subjectOf('CustomResourceDefinition', definition)],
    because,
    evidence: [`its conversion webhook is Service ${namespace}/${name}, its versions are ${versions.map((each) => each.name).join(', ')}`],
    remedy: sh`Bring the Service back: kubectl get pods -n ${namespace}; until then lists of these objects fail, and with them deletion of namespaces`,
  }
}
