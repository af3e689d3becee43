import { keyOf } from '../../../api/object.js'
import type { Container, ContainerPort, Pod, ServicePort } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { isHeadless, targetPort } from '../../../controllers/common/service-pods.js'
import type { Check, Finding } from '../../check.js'
import { subjectOf } from '../../subject.js'
import { podsText } from '../../workloads.js'
import { type ServiceSeen, servicesWithPods } from './services.js'

/**
 * Service ports that lead to a port that no pod has. A name must be there, or the port has no endpoints. A number need not be declared:
 * it is doubted only where nothing in the pod mentions it, and the pod declares a port that no Service leads to.
 */
export const servicePorts: Check = {
  id: 'service-ports',
  area: 'network',
  title: 'Services whose targetPort matches no container port',
  async run(cluster) {
    // Clients of a headless Service choose the port themselves.
    const seen = (await servicesWithPods(cluster)).filter(({ service }) => !isHeadless(service))
    const served = new Set(seen.flatMap(portsServed))
    return seen.flatMap((each) =>
      (each.service.spec?.ports ?? []).flatMap((port) => {
        if (typeof port.targetPort === 'string') return each.pods.some((pod) => targetPort(pod, port)) ? [] : [unknownName(each, port)]
        const spare = each.pods.some((pod) => mayListen(pod, numberOf(port))) ? [] : declared(each.pods[0]).filter(isSpare(each, served))
        return spare.length > 0 ? [doubtfulNumber(each, port, spare)] : []
      }),
    )
  },
}

const numberOf = ({ port, targetPort: target }: ServicePort) => (typeof target === 'number' && target !== 0 ? target : port)

const portsServed = ({ service, pods }: ServiceSeen) =>
  (service.spec?.ports ?? []).flatMap((port) => pods.map((pod) => `${keyOf(pod)} ${targetPort(pod, port)}`))

/** With sidecars, which are init containers that stay. */
const containersOf = ({ spec }: Pod): readonly Container[] => [
  ...(spec?.containers ?? []),
  ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always'),
]

const declared = (pod: Pod) => containersOf(pod).flatMap(({ ports = [] }) => ports)

/** Ports for metrics and health often have no Service. */
const isSpare =
  ({ pods }: ServiceSeen, served: ReadonlySet<string>) =>
  ({ name = '', containerPort }: ContainerPort) =>
    !served.has(`${keyOf(pods[0])} ${containerPort}`) && !/metric|prom|health|probe|live|ready|admin|debug|status/.test(name)

/** A container without declared ports may listen on any; others say so in their arguments, variables or probes. */
function mayListen(pod: Pod, port: number): boolean {
  const mention = new RegExp(`(?<!\\d)${port}(?!\\d)`)
  return containersOf(pod).some(({ ports = [], command, args, env, readinessProbe, livenessProbe, startupProbe }) => {
    const said = JSON.stringify([ports, command, args, env, readinessProbe, livenessProbe, startupProbe])
    return ports.length === 0 || mention.test(said)
  })
}

function unknownName({ service, pods }: ServiceSeen, port: ServicePort): Finding {
  const { namespace, name } = service.metadata
  const protocol = port.protocol ?? 'TCP'
  return {
    cause: `port ${port.port} of Service ${namespace}/${name} targets port "${port.targetPort}" (${protocol}), which none of its pods declares`,
    about: [subjectOf('Service', service)],
    evidence: [`${podsText(pods)}: ${portsText(declared(pods[0]))}`],
    remedy: sh`Declare a container port with that name, or correct targetPort: kubectl edit service ${name} -n ${namespace}`,
  }
}

function doubtfulNumber({ service, pods }: ServiceSeen, port: ServicePort, spare: readonly ContainerPort[]): Finding {
  const { namespace, name } = service.metadata
  return {
    cause: `port ${port.port} of Service ${namespace}/${name} targets port ${numberOf(port)}, but its pods declare ${spare.map(({ containerPort }) => containerPort).join(', ')}`,
    about: [subjectOf('Service', service)],
    evidence: [`${podsText(pods)}: ${portsText(declared(pods[0]))}`],
    remedy: sh`If nothing listens on port ${numberOf(port)}, correct targetPort: kubectl edit service ${name} -n ${namespace}`,
    confidence: 'likely',
  }
}

const portsText = (ports: readonly ContainerPort[]) =>
  ports.length === 0
    ? 'no declared ports'
    : `declared ports: ${ports.map(({ name, containerPort, protocol = 'TCP' }) => `${name ? `${name} ` : ''}${containerPort}/${protocol}`).join(', ')}`
