import type { NetworkPolicy } from '../../../api/types/networking-v1.js'
import { sh } from '../../../base/shell-word.js'
import { targetPort } from '../../../controllers/common/service-pods.js'
import type { Check, Finding } from '../../check.js'
import { subjectOf } from '../../subject.js'
import { grouped } from '../../workloads.js'
import { allowedTrafficSubject, coversPort, type PoliciesOf, policiesFor, policiesText } from './policies.js'
import { type PortGap, portGaps } from './policy-gaps.js'
import { selectorSubject } from './service-miswiring.js'
import { type ServiceWithPods, servicesWithPods } from './services.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'

/** Finds Services whose pods are blocked by NetworkPolicies on every port of the Service. */
export const networkPolicy: Check = {
  id: 'network-policy',
  area: 'network',
  title: 'NetworkPolicies that block all traffic to a Service',
  explanation: {
    reads: 'NetworkPolicies, Services and pods.',
    manually: "For the policies that select the Service's pods, check that an ingress rule allows the target port.",
    commands: ['kubectl describe networkpolicies -n NAMESPACE'],
  },
  async run(cluster) {
    const policiesOf = await policiesFor(cluster, 'Ingress')
    const closed = (await servicesWithPods(cluster)).flatMap((seen) =>
      isClosed(seen, policiesOf) ? [{ ...seen, policies: policiesOf(seen.pods[0]) }] : [],
    )
    if (closed.length === 0) return []
    const portGap = await portGaps(cluster)
    return grouped(closed, ({ policies }) => policiesText(policies)).map((group) => findingOf(group, portGap))
  },
}

function isClosed({ service, pods }: ServiceWithPods, policiesOf: PoliciesOf): boolean {
  const { ports = [] } = service.spec ?? {}
  return pods.every((pod) => {
    const policies = policiesOf(pod)
    const rules = policies.flatMap(({ spec }) => spec?.ingress ?? [])
    const isOpen = ports.some((each) => {
      const port = targetPort(pod, each)
      return port === undefined || rules.some((rule) => coversPort(rule.ports, { pod, port, protocol: each.protocol ?? 'TCP' }))
    })
    return policies.length > 0 && !isOpen && (ports.length > 0 || rules.length === 0)
  })
}

interface Closed extends ServiceWithPods {
  readonly policies: readonly NetworkPolicy[]
}

function findingOf(group: readonly [Closed, ...Closed[]], portGap: PortGap): Finding {
  const [{ service, policies }] = group
  const names = group.map((each) => `${each.service.metadata.namespace}/${each.service.metadata.name}`)
  const hasRules = policies.some(({ spec }) => (spec?.ingress ?? []).length > 0)
  const more = names.length > 1 ? ` and ${names.length - 1} more` : ''
  const [policy] = policies
  const targets = (service.spec?.ports ?? [])
    .map(({ port, targetPort = port, protocol = 'TCP' }) => (protocol === 'TCP' ? targetPort : `${targetPort} with protocol ${protocol}`))
    .join(', ')
  const [closest] = policies.flatMap((each) => (each.spec?.ingress ?? []).map(({ ports = [] }) => ({ policy: each, allowed: ports })))
  const selectors = policies.map(({ spec }) => labelSelectorOf(spec?.podSelector ?? {}).text || '{}')
  const lack = policies.every(({ spec }) => spec?.egress?.length)
    ? 'there are only egress rules, but policyTypes includes Ingress, as it does by default'
    : `there is no ingress rule for the podSelector ${selectors.join(' or ')}`
  const gap = portGap(group[0], closest, 'Ingress') ?? lack
  // Charts create Services for metrics whether or not anything scrapes them.
  const isForMetrics = group.every(
    ({ service: { metadata, spec } }) => spec?.ports?.length && spec.ports.every(({ name }) => /metrics/.test(`${metadata.name} ${name}`)),
  )
  return {
    cause: `${policiesText(policies)} ${policies.length === 1 ? 'blocks' : 'block'} all traffic to the ${hasRules ? 'target ports' : 'pods'} of Service ${names[0]}${more}: ${gap}`,
    about: group.map((each) => subjectOf('Service', each.service)),
    because: group.flatMap((each) => [...each.pods.map(allowedTrafficSubject), selectorSubject(each.service)]),
    evidence: [
      hasRules ? `no ingress rule allows port ${targets} of the pods` : 'no policy that selects the pods has an ingress rule',
      `the podSelector of ${policy?.metadata.name} is ${labelSelectorOf(policy?.spec?.podSelector ?? {}).text || 'empty, which selects every pod'}`,
      ...(names.length > 1 ? [`Services: ${names.slice(0, 5).join(', ')}${names.length > 5 ? ' ...' : ''}`] : []),
    ],
    remedy: `Add an ingress rule for the Service's clients${targets && ` and port ${targets}`}, either in a new NetworkPolicy or in this one.`,
    commands: [sh`kubectl edit networkpolicy.networking.k8s.io ${policy?.metadata.name} -n ${policy?.metadata.namespace}`],
    ...(isForMetrics ? { isRisk: true } : {}),
  }
}
