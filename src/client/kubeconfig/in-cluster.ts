/** Creates an in-cluster client from the pod's ServiceAccount token and environment. */
import { readFileSync } from 'node:fs'
import { messageOf, QuorateError } from '../../base/errors.js'
import { joinHostPort } from '../../base/host-port.js'
import type { Client } from '../client.js'
import type { HostedDeps } from '../hosted.js'
import { connectAccess } from './connect.js'
import { type ClusterAccess, readKubeconfig } from './read-kubeconfig.js'

const serviceAccount = '/var/run/secrets/kubernetes.io/serviceaccount'

export function connectInCluster(deps: HostedDeps, userAgent: string): Client {
  return connectAccess(inClusterAccess(deps), deps, { userAgent })
}

/** Returns whether the environment has the API's address, as that of every pod does. */
export function isInCluster({ env = process.env }: HostedDeps): boolean {
  return Boolean(env.KUBERNETES_SERVICE_HOST && env.KUBERNETES_SERVICE_PORT)
}

/** Returns the access that a kubeconfig file describes or, if the path is empty, that of the pod's ServiceAccount. */
export function componentAccess(kubeconfig: string, deps: HostedDeps): ClusterAccess {
  return kubeconfig === '' ? inClusterAccess(deps) : readKubeconfig(deps.resolvePath(kubeconfig), deps.resolvePath)
}

/** Throws QuorateError outside a pod. */
function inClusterAccess({ env = process.env, resolvePath }: HostedDeps): ClusterAccess {
  const [host, port] = [env.KUBERNETES_SERVICE_HOST, env.KUBERNETES_SERVICE_PORT]
  if (!host || !port)
    throw new QuorateError(
      'NotInCluster',
      'unable to load in-cluster configuration, KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must be defined',
      { remedy: 'Outside a pod, pass --kubeconfig.' },
    )
  return {
    server: `https://${joinHostPort(host, port)}`,
    ca: read(resolvePath(`${serviceAccount}/ca.crt`)),
    tokenFile: resolvePath(`${serviceAccount}/token`),
    insecureSkipVerify: false,
    headers: {},
  }
}

function read(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    throw new QuorateError('FileUnreadable', `unable to load in-cluster configuration: ${messageOf(error)}`, {
      remedy: 'Set automountServiceAccountToken to true in the pod, or pass --kubeconfig.',
      cause: error,
    })
  }
}
