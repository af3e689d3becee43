/** Reads the parts of a host's kubeconfig that identify the API server and the node. */
import { X509Certificate } from 'node:crypto'
import { posix } from 'node:path'
import { messageOf } from '../../../base/errors.js'
import { type Config, currentCluster, currentUser, parseKubeconfig } from '../../../client/kubeconfig/config.js'
import { unlessInvalid } from '../../objects/parsing.js'
import type { HostView } from '../view.js'
import type { KubeletSetup } from './kubelet-setup.js'

export function parsedKubeconfig(text: string | undefined, path: string): { readonly config?: Config; readonly error?: string } {
  try {
    return text === undefined ? {} : { config: parseKubeconfig(text, path) }
  } catch (error) {
    return { error: messageOf(error) }
  }
}

/** Returns undefined if the text is not a kubeconfig with a server. The kubeconfig in cluster-info has no context. */
export function serverIn(text: string | undefined): string | undefined {
  const { config } = parsedKubeconfig(text, 'kubeconfig')
  return (config && (currentCluster(config) ?? config.clusters[0])?.value.server) || undefined
}

export async function kubeletServer(view: HostView, { kubeconfigPath }: KubeletSetup): Promise<string | undefined> {
  return kubeconfigPath ? serverIn(await view.file(kubeconfigPath)) : undefined
}

/** Returns the node name in the kubelet's client certificate. The API server lets the kubelet act only as that node. */
export async function certifiedName(view: HostView, { kubeconfigPath }: KubeletSetup): Promise<string | undefined> {
  if (!kubeconfigPath) return undefined
  const { config } = parsedKubeconfig(await view.file(kubeconfigPath), kubeconfigPath)
  const user = config && currentUser(config)?.value
  const file = user?.['client-certificate']
  const pem = user?.['client-certificate-data'] || (file && (await view.file(posix.resolve(posix.dirname(kubeconfigPath), file))))
  // Leave a certificate that is missing or damaged to the certificate checks.
  const certificate = unlessInvalid(() => new X509Certificate(pem ?? ''))
  return /^CN=system:node:(.+)$/m.exec(certificate?.subject ?? '')?.[1]
}

/** Returns the name under which the kubelet registers its Node. */
export async function registeredName(view: HostView, setup: KubeletSetup | undefined): Promise<string> {
  return (setup?.flags.get('hostname-override')?.value || (await view.run(['uname', '-n'])).stdout).trim().toLowerCase()
}

export const versionUrl = (server: string): string => `${server.replace(/\/$/, '')}/version`
