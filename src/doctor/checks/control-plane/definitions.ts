import { findCondition, isConditionTrue } from '../../../api/conditions.js'
import type { CustomResourceDefinition } from '../../../api/types/apiextensions-v1.js'
import { sh } from '../../../base/shell-word.js'
import { ageMs } from '../../objects/age.js'
import type { Check } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { gathered } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import type { Mistake } from '../../findings/conclusion.js'
import { discoveredObjects } from '../../resources/custom-objects.js'
import { simulationProblem, webhookServer } from './backend.js'
import { installMs } from './components.js'
import { notableDefinitions } from '../../resources/notable-definitions.js'

/** Finds custom resources that the API server does not serve, or cannot convert. */
export const definitions: Check = {
  id: 'definitions',
  area: 'control-plane',
  title: 'CRDs that are not established or whose conversion webhook is down',
  explanation: {
    reads: 'CRDs, and the Services of their conversion webhooks.',
    manually: 'Read the Established and NamesAccepted conditions.',
    commands: ['kubectl describe crd NAME'],
  },
  async run(cluster) {
    const findings = (await notableDefinitions(cluster)).map(async (definition) => {
      const isSettled = ageMs(cluster.nowMs, definition) > installMs
      const problem = (isSettled && notServed(definition)) || (await notConverted(cluster, definition, isSettled))
      return problem ? { ...problem, about: [subjectOf('CustomResourceDefinition', definition)] } : []
    })
    return gathered(findings)
  },
}

function notServed(definition: CustomResourceDefinition): Mistake | undefined {
  const { metadata, spec, status } = definition
  // A generated manifest has an empty status, which says nothing about the cluster.
  if (metadata.deletionTimestamp || !status?.conditions?.length || isConditionTrue(definition, 'Established')) return undefined
  const cause = `CRD ${metadata.name} is not served`
  const evidence = status.conditions.map(({ type, status: is, reason, message }) => `${type} is ${is} (${reason}): ${message}`)
  const commands = [kubectlOn('describe', subjectOf('CustomResourceDefinition', definition))]
  const names = findCondition(definition, 'NamesAccepted')
  if (names?.status !== 'False') return { cause, evidence, remedy: 'Fix the error that its conditions report.', commands }
  return {
    cause: `${cause}: another CRD already uses one of its names`,
    message: names.message,
    evidence,
    remedy: 'Delete the other CRD, or change the names of this one. List the CRDs of the group.',
    commands: [sh`kubectl get crd | grep ${spec.group}`],
  }
}

async function notConverted(cluster: Snapshot, definition: CustomResourceDefinition, isSettled: boolean): Promise<Mistake | undefined> {
  const { group, names, conversion, versions } = definition.spec
  // With a single version there is nothing to convert.
  if (conversion?.strategy !== 'Webhook' || versions.length < 2) return undefined
  const { service, url = '' } = conversion.webhook?.clientConfig ?? {}
  const address = service ? `Service ${service.namespace}/${service.name}` : URL.parse(url)?.host
  const { error } = (await discoveredObjects(cluster)).gaps.find(({ of }) => of.group === group && of.resource === names.plural) ?? {}
  const server = service && (isSettled || error) ? await webhookServer(cluster, service) : undefined
  if (server && isSettled && !server.isSkipped) {
    const { why = server.problem, remedy = "Restore the webhook's Service, and check its pods." } =
      (await simulationProblem(cluster, server)) ?? {}
    if (why)
      return {
        cause: `objects of ${definition.metadata.name} cannot be converted between versions: ${why}`,
        because: server.because,
        evidence: [`conversion webhook: ${address}`, `versions: ${versions.map(({ name }) => name).join(', ')}`],
        remedy: `${remedy} Until then, listing these objects and deleting namespaces will fail.`,
        commands: [sh`kubectl get pods -n ${server.namespace}`],
      }
  }
  // If the webhook looks healthy or has only a URL, use the result of the doctor's own list.
  const isCertain = error?.message.includes('conversion webhook')
  if (!error || (!isCertain && error.code !== 504)) return undefined
  return {
    cause: `objects of ${definition.metadata.name} cannot be listed: the conversion webhook at ${address} ${isCertain ? 'fails' : 'does not respond'}`,
    because: server?.because ?? [],
    evidence: [clipped(error.message)],
    remedy: "Check the webhook's log and its caBundle, and that no NetworkPolicy or firewall blocks the API servers from reaching it.",
    commands: [sh`kubectl get ${definition.metadata.name} --all-namespaces`],
    confidence: isCertain ? 'certain' : 'likely',
    symptom: 'request',
  }
}
