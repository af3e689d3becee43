/** The two ways to read a kubeconfig from disk: as a component reads its own, and as kubectl reads the user's. */
import { readFileSync } from 'node:fs'
import { proxyFromEnvironment } from '../https/proxy-settings.js'
import { accessOf, type ContextAccess } from './access.js'
import { loadKubeconfig, loadKubeconfigs, type ResolvePath } from './files.js'

export type { ClusterAccess, ContextAccess } from './access.js'

/**
 * Reads one file. Only its proxy-url selects a proxy: hosts often set HTTPS_PROXY for image pulls, and that must not divert the traffic
 * between a cluster's own components.
 */
export function readKubeconfig(file: string, resolvePath: ResolvePath, context?: string): ContextAccess {
  return accessOf(loadKubeconfig(file), { context, resolvePath })
}

export interface UserKubeconfigOptions {
  readonly context?: string
  /** Supplies HTTPS_PROXY, HTTP_PROXY and NO_PROXY. */
  readonly env: NodeJS.ProcessEnv
  /** The cluster CA of this host, if the host is a node. */
  readonly nodeCaFile?: string
}

/**
 * Merges the files and applies the proxy variables, as kubectl does. A node reaches its own cluster without them, as its kubelet does.
 * Returns undefined if none of the files exists.
 */
export function readUserKubeconfig(
  files: readonly string[],
  { context, env, nodeCaFile }: UserKubeconfigOptions,
): ContextAccess | undefined {
  const config = loadKubeconfigs(files)
  const access = config && accessOf(config, { context })
  if (!access || access.proxy || isNodeOf(access, nodeCaFile)) return access
  return { ...access, proxy: proxyFromEnvironment(access.server, env) }
}

/** Returns whether this host is a node of the cluster. */
export function isNodeOf({ ca }: ContextAccess, nodeCaFile = '/etc/kubernetes/pki/ca.crt'): boolean {
  try {
    return readFileSync(nodeCaFile, 'utf8').trim() === ca?.trim()
  } catch {
    return false
  }
}
