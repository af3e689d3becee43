import { findCondition } from '../../../api/conditions.js'
import type { Condition } from '../../../api/types/meta-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { isSettled, startMs } from '../../objects/age.js'
import type { Check } from '../../findings/check.js'
import { gathered } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { concluded, type Conclusion, quoted } from '../../findings/conclusion.js'
import {
  conditionText,
  currentConditions,
  type Gateway,
  type GatewayClass,
  gatewayGroup,
  gatewayObjects,
  missingGrant,
} from '../../resources/gateway-api.js'

/** Finds Gateways that serve no traffic on at least one listener. A load balancer or certificate may take a few minutes to appear. */
export const gateways: Check = {
  id: 'gateways',
  area: 'network',
  title: 'Gateways whose class, certificate or listeners are not usable',
  explanation: {
    reads: 'Gateways, GatewayClasses, ReferenceGrants and the names of Secrets.',
    manually: 'Read the conditions of the Gateway, its listeners and its class.',
    commands: ['kubectl describe gateways -A', 'kubectl get gatewayclasses'],
  },
  async run(cluster) {
    if ((await cluster.text(`/apis/${gatewayGroup}`)).status === 404) return []
    const settled = (await gatewayObjects<Gateway>(cluster.list, 'gateways')).filter((each) => isSettled(cluster, each, startMs))
    const findings = settled.map(async (gateway) => {
      const problem = (await classProblem(cluster, gateway)) ?? (await certificateProblem(cluster, gateway)) ?? reportedProblem(gateway)
      if (!problem) return []
      const subject = subjectOf('Gateway', gateway)
      const conditions = failedConditions(gateway).map((each) => `${each.holder} has ${conditionText(each)}`)
      const evidence = [`gatewayClassName: ${gateway.spec?.gatewayClassName}`, ...conditions]
      return { ...concluded(`${subjectText(subject)} is not ready`, problem), about: [subject], evidence }
    })
    return gathered(findings)
  },
}

async function classProblem(cluster: Snapshot, { spec, status }: Gateway): Promise<Conclusion | undefined> {
  if (status?.conditions?.some((each) => each.status === 'True')) return undefined
  const name = spec?.gatewayClassName
  const classes = await gatewayObjects<GatewayClass>(cluster.list, 'gatewayclasses')
  const found = classes.find(({ metadata }) => metadata.name === name)
  if (!found) {
    const known = classes.map(({ metadata }) => metadata.name).join(', ')
    return {
      why: `its gatewayClassName is ${name}, and that GatewayClass does not exist`,
      remedy: known ? clipped(`Use an existing class: ${known}.`) : 'Install a Gateway controller and its GatewayClass.',
    }
  }
  const accepted = findCondition(found, 'Accepted')
  if (!accepted || accepted.status === 'True') return undefined
  if (accepted.status === 'False' && accepted.reason !== 'Waiting')
    return {
      why: `its controller rejects GatewayClass ${name}`,
      message: conditionText(accepted),
      remedy: 'Correct the GatewayClass.',
      commands: [sh`kubectl describe gatewayclass.gateway.networking.k8s.io ${name}`],
    }
  return {
    why: `no controller has accepted GatewayClass ${name}, whose controllerName is ${found.spec?.controllerName}`,
    remedy: 'Start that controller, or recreate the GatewayClass with the controllerName of the installed one.',
  }
}

async function certificateProblem(cluster: Snapshot, gateway: Gateway): Promise<Conclusion | undefined> {
  const subject = subjectOf('Gateway', gateway)
  for (const listener of gateway.spec?.listeners ?? []) {
    if (listener.tls?.mode === 'Passthrough') continue
    for (const { group, kind = 'Secret', namespace = subject.namespace, name = '' } of listener.tls?.certificateRefs ?? []) {
      if (group || kind !== 'Secret') continue
      const uses = `listener ${listener.name} uses Secret ${namespace}/${name}`
      const grant = await missingGrant(cluster.list, subject, { kind, namespace, name })
      if (grant) return { ...grant, why: `${uses}, and ${grant.why}` }
      const [secrets, accounts] = await Promise.all([cluster.names(resources.secrets), cluster.names(resources.serviceAccounts)])
      // Every namespace has this ServiceAccount, so it shows whether the view includes the namespace.
      if (accounts.has(`${namespace}/default`) && !secrets.has(`${namespace}/${name}`))
        return { why: `${uses}, which does not exist`, remedy: 'Create the TLS Secret, or correct certificateRefs.' }
    }
  }
  return undefined
}

/** Returns the failures in the current status. Those of listeners come first, because the Gateway's own conditions only summarize them. */
function failedConditions(gateway: Gateway): readonly (Condition & { readonly holder: string })[] {
  const listeners = (gateway.status?.listeners ?? []).map((each) => ({ ...each, holder: `listener ${each.name}` }))
  return [...listeners, { ...gateway.status, holder: 'it' }].flatMap((part) =>
    currentConditions(gateway, part)
      .filter(isFailure)
      .sort((a, b) => Number(a.type === 'Programmed') - Number(b.type === 'Programmed'))
      .map((condition) => ({ ...condition, holder: part.holder })),
  )
}

const isFailure = ({ type, status }: Condition): boolean =>
  type === 'Conflicted' ? status === 'True' : /^(Accepted|Programmed|ResolvedRefs)$/.test(type) && status !== 'True'

function reportedProblem(gateway: Gateway): Conclusion | undefined {
  const [failed] = failedConditions(gateway)
  if (!failed) return undefined
  const { namespace = '', name } = gateway.metadata
  return {
    why: `${failed.holder} has ${failed.type}=${failed.status} (${failed.reason})`,
    message: quoted(failed.message),
    remedy: 'Correct what the condition reports. If the Gateway has no address, check its controller and its LoadBalancer Service.',
    commands: [sh`kubectl describe gateways.gateway.networking.k8s.io ${name} -n ${namespace}`],
    // The Gateway API recommends this name for the Service that a controller generates.
    because: [{ kind: 'Service', namespace, name: `${name}-${gateway.spec?.gatewayClassName}` }],
  }
}
