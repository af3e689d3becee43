/** Infers from a pod's spec the ports on which it listens. */
import { isReady } from '../../../api/conditions.js'
import type { Container, ContainerPort, Pod, ServicePort } from '../../../api/types/core-v1.js'

/** Returns the target of a Service port that does not name its targetPort. */
export const numberOf = ({ port, targetPort }: ServicePort): number =>
  typeof targetPort === 'number' && targetPort !== 0 ? targetPort : port

/** Returns the containers and sidecars of a pod. */
export const containersOf = ({ spec }: Pod): readonly Container[] => [
  ...(spec?.containers ?? []),
  ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always'),
]

export const declared = (pod: Pod): readonly ContainerPort[] => containersOf(pod).flatMap(({ ports = [] }) => ports)

/** Returns whether the number occurs in the container's ports, arguments, variables or probes. */
export function mentions({ ports, command, args, env, readinessProbe, livenessProbe, startupProbe }: Container, port: number): boolean {
  return new RegExp(`(?<!\\d)${port}(?!\\d)`).test(JSON.stringify([ports, command, args, env, readinessProbe, livenessProbe, startupProbe]))
}

export const portsText = (ports: readonly ContainerPort[]): string =>
  ports.length === 0
    ? 'no declared ports'
    : `declared ports: ${ports.map(({ name, containerPort, protocol = 'TCP' }) => `${name ? `${name} ` : ''}${containerPort}/${protocol}`).join(', ')}`

/** Returns the ports that the kubelet probes, with the host if a probe sets one. */
export function probeTargets({
  startupProbe,
  livenessProbe,
  readinessProbe,
  ports,
}: Container): readonly { host?: string; port: number }[] {
  return [startupProbe, livenessProbe, readinessProbe].flatMap((probe) => {
    const target = probe?.httpGet ?? probe?.tcpSocket
    const port =
      typeof target?.port === 'string' ? ports?.find(({ name }) => name === target.port)?.containerPort : (target ?? probe?.grpc)?.port
    return port ? { host: target?.host, port: Number(port) } : []
  })
}

/** Returns the ports that the container's probes connect to. */
export const probedPorts = (container: Container): readonly number[] => probeTargets(container).map(({ port }) => port)

/** Returns whether the pod is ready, and has a TCP, HTTP or gRPC probe of the port. */
export function passesProbe(pod: Pod, port: number): boolean {
  return isReady(pod) && containersOf(pod).flatMap(probedPorts).includes(port)
}
