/** Traces network errors in a container's log to the address or field that is wrong. */
import { containersOf, mentions } from '../network/container-ports.js'
import type { Conclusion } from '../workload/conclusion.js'
import type { Failure, Rule } from './logged-errors.js'

function portInUse({ pod, container }: Failure, line: string): Conclusion | undefined {
  if (!/address (?:already )?in use|EADDRINUSE/i.test(line)) return undefined
  const ports = [...line.matchAll(/:(\d{2,5})\b/g)].map(([, port]) => Number(port))
  const rival = containersOf(pod).find(
    (each) => each.name !== container.name && (each.image === container.image || ports.some((port) => mentions(each, port))),
  )
  const remedy = 'Configure the application to listen on another port.'
  if (rival) return { why: `container ${rival.name} listens on the same port, and the containers of a pod share their ports`, remedy }
  return pod.spec?.hostNetwork
    ? { why: `the pod has hostNetwork: true, and its port is in use on node ${pod.spec.nodeName}`, remedy }
    : undefined
}

function privilegedPort({ pod, container }: Failure, line: string): Conclusion | undefined {
  const port = /(?:bind|listen).*?:(\d{1,4})\b/i.exec(line)?.[1]
  const { runAsUser, runAsNonRoot, capabilities } = { ...pod.spec?.securityContext, ...container.securityContext }
  const isUnprivileged = runAsUser || runAsNonRoot || capabilities?.drop?.length
  if (!/permission denied|EACCES/i.test(line) || !(Number(port) < 1024) || !isUnprivileged) return undefined
  return {
    why: `its securityContext does not let it listen on port ${port}, which is below 1024`,
    remedy: 'Use a port above 1023, or set the sysctl net.ipv4.ip_unprivileged_port_start to 0 in the securityContext of the pod.',
  }
}

function nodeResolver({ pod: { spec }, services }: Failure, line: string): Conclusion | undefined {
  const isOnHost = spec?.hostNetwork === true && spec.dnsPolicy === 'ClusterFirst'
  const isClusterName =
    line.includes('.svc') || line.split(/[^\w.-]+/).some((word) => services.some(({ metadata }) => metadata.name === word))
  if (!(isOnHost || spec?.dnsPolicy === 'Default') || !isClusterName) return undefined
  if (!/no such host|ENOTFOUND|resolve|not known|UnknownHost|NXDOMAIN|bad address/i.test(line)) return undefined
  return {
    why: `with ${isOnHost ? 'hostNetwork and dnsPolicy ClusterFirst' : 'dnsPolicy Default'}, it uses the node's DNS servers, which do not know Services`,
    remedy: `Set dnsPolicy: ${spec?.hostNetwork ? 'ClusterFirstWithHostNet' : 'ClusterFirst'} in the pod template.`,
  }
}

/** The rules about the addresses that a container listens on or connects to. */
export const addressRules: readonly Rule[] = [portInUse, privilegedPort, nodeResolver]
