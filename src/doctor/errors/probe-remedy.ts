/** Gives the next step for the result of a failed probe. */
import type { Probe } from '../../api/types/core-v1.js'
import { factOf } from '../logs/facts.js'

export const isWrongPath = (result = ''): boolean => /statuscode: 40[45]/.test(result)

export const isOtherProtocol = (result: string): boolean =>
  /malformed HTTP|HTTP response to HTTPS client|not look like a TLS handshake|not implement the grpc health|server preface/i.test(result)

/** The step for an application that a probe kills before it has started, by the kind of probe. */
const slowStart: Readonly<Record<string, string>> = {
  Liveness: ' If it starts slowly, add a startupProbe.',
  Startup: ' If it starts slowly, raise failureThreshold.',
}

/** Returns undefined if only the application's log can explain the result. `kind` is "Liveness", "Readiness" or "Startup". */
export function probeRemedy(kind: string, result: string, probe?: Probe): string | undefined {
  const field = `${kind.toLowerCase()}Probe`
  if (isWrongPath(result)) return `Correct the path of the ${field}, or make the application serve that path.`
  if (/statuscode: 40[13]/.test(result))
    return `The path of the ${field} needs authentication, and the kubelet sends no credentials. Probe a path without it, or set httpHeaders.`
  if (/statuscode: 400/.test(result))
    return `The server rejects the request. Set the scheme of the ${field} to HTTPS if the port serves TLS, or set a Host header that the application allows.`
  if (/executable file not found|exec: .*no such file or directory|sh: .{0,100}: (?:command )?not found/.test(result))
    return `The image lacks the command of the ${field}. Use one that it has, or an httpGet or tcpSocket probe.`
  if (isOtherProtocol(result))
    return `The port speaks another protocol than the ${field}. Use the handler that fits it: grpc, tcpSocket, or httpGet with the right scheme.`
  if (/strconv\.Atoi: parsing|port "\S+" not found/.test(result))
    return `The ${field} names a port that the container does not declare. Add that name to its ports, or use the number.`
  // Before Kubernetes v1.38, a gRPC probe reports only a timeout if it cannot connect, whatever the reason.
  if (result.includes('failed to connect service'))
    return `Check that the application serves gRPC on the port of the ${field}.${slowStart[kind] ?? ''}`
  const failure = factOf(result)?.kind
  if (failure === 'connection-refused')
    return `Correct the port of the ${field}, or make the application listen on that port, on all addresses and not only on localhost.${slowStart[kind] ?? ''}`
  if (failure === 'login-rejected')
    return `The command of the ${field} logs in with a password that the server rejects. A database keeps the password of its first start on its volume, so put that one back in the Secret, or change it in the database.`
  if (failure === 'missing-file')
    return `The ${field} needs a file that does not exist. Make the application create it, or use the probe that is meant for this version of the image.${slowStart[kind] ?? ''}`
  if (/dial tcp \S+ (?:i\/o timeout|connect: no route)/.test(result))
    return `The kubelet gets no connection to the port of the ${field}. Allow that port in the node's firewall, and check the pod network on the node. An overloaded application can also stop accepting connections.`
  if (failure !== 'connection-timeout' && !/timed out/.test(result)) return undefined
  const current = probe ? ` (currently ${probe.timeoutSeconds ?? 1})` : ''
  return `Make the application respond faster, or raise timeoutSeconds in the ${field}${current}. A low CPU limit also slows it down.${slowStart[kind] ?? ''}`
}
