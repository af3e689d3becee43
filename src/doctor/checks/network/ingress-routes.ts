/** The routes of Ingresses, and the checks for those that get no traffic to their Service. */
import type { HTTPIngressPath, Ingress, IngressServiceBackend } from '../../../api/types/networking-v1.js'
import { ingressClassAnnotation } from '../../../api/well-known.js'
import { brokenReference } from '../../../dependencies/edges.js'
import { isSettled } from '../../objects/age.js'
import type { Check } from '../../findings/check.js'
import { guard, jsonPatch, kubectlOn, type PatchOperation } from '../../objects/kubectl.js'
import { type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { firstFew } from '../../objects/text.js'
import { grouped } from '../../objects/workloads.js'
import { named } from '../../objects/lookups.js'

/** One use of a Service by an Ingress. The default backend has no host or path. */
interface IngressRoute extends Partial<Omit<HTTPIngressPath, 'backend'>> {
  readonly object: Ingress
  readonly ingress: Subject
  readonly className: string | undefined
  readonly host?: string | undefined
  readonly backend: IngressServiceBackend
  /** The JSON pointer to the backend. */
  readonly at: string
}

/** Returns the routes of an Ingress, or none if it is being deleted. */
export function ingressRoutesOf(object: Ingress): readonly IngressRoute[] {
  const { metadata, spec } = object
  if (metadata.deletionTimestamp) return []
  const ingress = subjectOf('Ingress', object)
  const className = spec?.ingressClassName ?? metadata.annotations?.[ingressClassAnnotation]
  const paths = (spec?.rules ?? []).flatMap(({ host, http }, rule) =>
    (http?.paths ?? []).map((path, index) => ({ ...path, host, at: `/spec/rules/${rule}/http/paths/${index}/backend` })),
  )
  return [{ backend: spec?.defaultBackend, at: '/spec/defaultBackend' }, ...paths].flatMap((place) => {
    const backend = place.backend?.service
    // Skip this port name, which the AWS Load Balancer Controller uses for actions instead of Services.
    return backend && backend.port?.name !== 'use-annotation' ? { ...place, object, ingress, className, backend } : []
  })
}

/** Finds Ingresses that route to a missing Service or port. Their clients get a 503 or 404 response. */
export const ingressBackend: Check = {
  id: 'ingress-backend',
  area: 'network',
  title: 'Ingresses that route to a Service or port that does not exist',
  explanation: {
    reads: 'Ingresses and Services.',
    manually: 'Compare the name and port of each backend with the Services in the same namespace.',
    commands: ['kubectl describe ingress NAME -n NAMESPACE', 'kubectl get services -n NAMESPACE'],
  },
  run({ ingresses, services }) {
    const groups = ingresses.flatMap((each) => grouped(ingressRoutesOf(each), ({ backend }) => `${backend.name} ${portText(backend)}`))
    return groups.flatMap((routes) => {
      const [{ object, ingress, backend }] = routes
      const service = named(services, backend.name, ingress.namespace)
      if (!brokenReference({ service, port: backend.port?.name || backend.port?.number })) return []
      const { ports = [] } = service?.spec ?? {}
      const exposed = ports.map(({ port, name }) => (name ? `${port} (${name})` : port)).join(', ')
      const problem = service
        ? `port ${portText(backend)} of Service ${backend.name}, which ${exposed ? `exposes only ${exposed}` : 'has no ports'}`
        : `Service ${backend.name}, which does not exist`
      const hosts = (object.spec?.rules ?? []).flatMap(({ host }) => host ?? [])
      const toFirstPort = routes.flatMap(({ at }): PatchOperation[] => [
        ...guard(at, { service: backend }),
        { op: 'replace', path: `${at}/service/port`, value: { number: ports[0]?.port } },
      ])
      return {
        cause: `${subjectText(ingress)} routes to ${problem}`,
        about: [ingress],
        evidence: [hosts.length > 0 ? `hosts: ${firstFew(hosts)}` : 'the Ingress matches all hosts'],
        remedy: service ? 'Correct the port.' : `Create the Service in namespace ${ingress.namespace}, or correct the name.`,
        commands: [ports.length === 1 ? jsonPatch(ingress, ...toFirstPort) : kubectlOn('edit', ingress)],
      }
    })
  },
}

const portText = ({ port }: IngressServiceBackend): string => (port?.name ? `"${port.name}"` : `${port?.number}`)

/** Returns whether the key of one of the annotations matches. */
export const isAnnotated = ({ metadata }: Ingress, key: RegExp): boolean =>
  Object.keys(metadata.annotations ?? {}).some((each) => key.test(each))

/** With these annotations, a controller tells Ingresses with the same path apart by weight, header or port. */
const splitsTraffic = /canary|weight|entrypoints|conditions|listen-ports|priority|header|mirror/i

/** Finds a host and path that two Ingresses of one class send to different Services. Only one of them gets the traffic. */
export const ingressConflict: Check = {
  id: 'ingress-conflict',
  area: 'network',
  title: 'Ingresses that route the same host and path to different Services',
  explanation: {
    reads: 'Ingresses.',
    manually: 'Look for two Ingresses of one class that have the same host and path.',
    commands: ['kubectl describe ingresses -A'],
  },
  run(cluster) {
    const ingresses = cluster.ingresses.filter((each) => isSettled(cluster, each) && !isAnnotated(each, splitsTraffic))
    // Skip rules without a host, which are common on controllers that give each Ingress its own address.
    const routes = ingresses.flatMap(ingressRoutesOf).filter(({ host }) => host)
    const conflicts = grouped(routes, requestKey).flatMap(([first, ...others]) => {
      const rival = others.find((each) => each.ingress !== first.ingress && backendText(each) !== backendText(first))
      return rival ? [{ first, rival, names: `${subjectText(first.ingress)} and ${subjectText(rival.ingress)}` }] : []
    })
    return grouped(conflicts, ({ names }) => names).map(([{ first, rival, names }]) => ({
      cause: `${names} both route ${first.host}${first.path ?? '/'}, so only one of them gets the traffic`,
      about: [first.ingress, rival.ingress],
      evidence: [`their backends are ${backendText(first)} and ${backendText(rival)}`],
      remedy: 'Change the host or path in one Ingress, or delete the one that is obsolete.',
      commands: [kubectlOn('edit', rival.ingress)],
      confidence: 'likely',
      symptom: 'setting',
    }))
  },
}

const backendText = ({ ingress, backend }: IngressRoute): string => `Service ${ingress.namespace}/${backend.name}`

function requestKey({ object, className, host, path = '/', pathType }: IngressRoute): string {
  // Include the addresses, because a cloud can run an internal and a public load balancer for the same host.
  const addresses = (object.status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => ip ?? hostname).sort()
  return `${className} ${addresses} ${pathType} ${host}${path}`
}
