import { keyOf } from '../../../api/object.js'
import type { Service } from '../../../api/types/core-v1.js'
import { selectsPods } from '../../../dependencies/graph.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { editCommand } from '../../objects/kubectl.js'
import { gathered } from '../../findings/partly-checked.js'
import { readObject } from '../../reads/read-object.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { concluded, type Conclusion } from '../../findings/conclusion.js'
import { clusterSettings } from './addons/cluster-settings.js'
import { serviceUsers } from './service-users.js'
import { servicePortPatch, slicesOf } from './services.js'

/** A Service is often applied shortly before its target. */
const graceMs = 60_000

/** Finds Services without a selector whose endpoints or external name cannot be used. Having no endpoints at all may be intended. */
export const serviceTargets: Check = {
  id: 'service-targets',
  area: 'network',
  title: 'Services whose manual endpoints or externalName lead nowhere',
  explanation: {
    reads: 'Services and their endpoints.',
    manually:
      'For a Service without a selector, compare its ports with those of its endpoints. For an ExternalName Service, check that the name exists.',
    commands: ['kubectl describe service NAME -n NAMESPACE', 'kubectl get endpointslices -n NAMESPACE'],
  },
  run(cluster) {
    const manual = cluster.services.filter(
      (service) => !selectsPods(service) && keyOf(service) !== 'default/kubernetes' && ageMs(cluster.nowMs, service) > graceMs,
    )
    const findings = manual.map(async (service): Promise<Finding[]> => {
      const isAlias = service.spec?.type === 'ExternalName'
      const conclusion = await (isAlias ? brokenAlias(cluster, service) : unmatchedPort(cluster, service))
      if (!conclusion) return []
      const subject = subjectOf('Service', service)
      const rule = isAlias
        ? 'DNS returns externalName as a CNAME record'
        : 'the Service has no selector, and its ports are matched to endpoints by name'
      return [
        {
          commands: [editCommand(subject)],
          ...concluded(`${subjectText(subject)} leads nowhere`, conclusion),
          about: [subject],
          evidence: [rule],
        },
      ]
    })
    return gathered(findings)
  },
}

async function brokenAlias(cluster: Snapshot, service: Service): Promise<Conclusion | undefined> {
  const host = service.spec?.externalName ?? ''
  const users = (await serviceUsers(cluster)).get(keyOf(service)) ?? []
  // Ingress controllers read externalName themselves. They accept IP addresses, and apply their search domains.
  const confidence = cluster.known.ingresses ? 'certain' : 'likely'
  const isProxied = users.some(({ kind }) => kind === 'Ingress' || kind.endsWith('Route'))
  if (/^[\d.]+$/.test(host) && !isProxied)
    return {
      why: `its externalName ${host} is an IP address, which DNS treats as a name`,
      remedy: 'Use a DNS name. For an IP address, use a ClusterIP Service without a selector, and an EndpointSlice.',
      confidence,
    }
  const [, name, namespace, domain] = /^([a-z0-9-]+)\.([a-z0-9-]+)\.svc(\..+)?$/.exec(host) ?? []
  if (!name) return undefined
  if (!domain && !isProxied)
    return {
      why: `its externalName ${host} is not fully qualified, and search domains do not apply to it`,
      remedy: 'Append the cluster domain, which is usually cluster.local.',
      confidence,
    }
  // Another domain may belong to another cluster.
  const isOwn =
    !domain || domain.startsWith('.cluster.local') || domain.replace(/^\.|\.$/g, '') === (await clusterSettings(cluster)).dnsDomain
  if (!isOwn || (await readObject(cluster, `/api/v1/namespaces/${namespace}/services/${name}`))) return undefined
  return {
    why: `its externalName refers to Service ${namespace}/${name}, which does not exist`,
    mentions: [{ role: 'service', text: `${namespace}/${name}` }],
    remedy: 'Correct externalName, or create that Service.',
  }
}

async function unmatchedPort(cluster: Snapshot, service: Service): Promise<Conclusion | undefined> {
  const { clusterIP, ports = [] } = service.spec ?? {}
  if (clusterIP === 'None') return undefined
  const offered = (await slicesOf(cluster, service)).flatMap((slice) => slice.ports ?? []).map((port) => port.name ?? '')
  const spare = offered.find((each) => !ports.some((port) => (port.name ?? '') === each))
  const index = ports.findIndex((port) => !offered.includes(port.name ?? ''))
  if (spare === undefined || index < 0) return undefined
  const why = `its port ${ports[index]?.port} has the name "${ports[index]?.name ?? ''}", but the port of its endpoints has the name "${spare}"`
  const remedy = 'Use the same name for the port in the Service and in its EndpointSlice or Endpoints.'
  if (ports.length > 1) return { why, remedy }
  return { why, remedy, commands: [servicePortPatch(service, ports, { name: spare })] }
}
