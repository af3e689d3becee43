/** Reads the credentials in a kubeconfig on a host. */
import { posix } from 'node:path'
import { type Config, currentCluster, currentUser, entryNamed } from '../../../client/kubeconfig/config.js'
import type { HostView } from '../view.js'
import { parsedKubeconfig } from '../worker/kubeconfig.js'
import { type Pem, parsePem, readPem } from './pem-files.js'
import type { KubeconfigRole } from './roles.js'

export interface Kubeconfig {
  readonly role: KubeconfigRole
  readonly path: string
  /** Completes a sentence about a file that cannot be used. The fields below are then absent. */
  readonly defect?: string
  /** The name of the cluster's entry. */
  readonly cluster?: string
  readonly server?: string
  /** The value of tls-server-name. */
  readonly serverName?: string
  readonly ca?: Pem
  /** Absent if the user authenticates in another way. */
  readonly pair?: { readonly certificate: Pem; readonly key: Pem }
}

export async function readKubeconfig(view: HostView, role: KubeconfigRole, path: string): Promise<Kubeconfig> {
  const config = parsed(await view.file(path), path)
  if (typeof config === 'string') return { role, path, defect: config }
  const [cluster, user] = [currentCluster(config), currentUser(config)?.value]
  if (!cluster?.value.server) return { role, path, defect: 'has no server for its current context' }
  if (!user || Object.keys(user).length === 0) return { role, path, defect: 'has no credentials for its current context' }
  const pemOf = (field: string, data: string | undefined, file: string | undefined) => {
    if (data !== undefined) return parsePem(path, data, `${field}-data`)
    return file === undefined ? undefined : readPem(view, posix.resolve(posix.dirname(path), file))
  }
  const [ca, certificate, key = parsePem(path, undefined, 'client-key-data')] = await Promise.all([
    pemOf('certificate-authority', cluster.value['certificate-authority-data'], cluster.value['certificate-authority']),
    pemOf('client-certificate', user['client-certificate-data'], user['client-certificate']),
    pemOf('client-key', user['client-key-data'], user['client-key']),
  ])
  const { server, 'tls-server-name': serverName } = cluster.value
  return { role, path, cluster: cluster.name, server, serverName, ca, pair: certificate && { certificate, key } }
}

/** Returns the kubeconfig, or its defect. */
function parsed(text: string | undefined, path: string): Config | string {
  if (text === undefined) return 'does not exist'
  if (text.trim() === '') return 'is empty'
  const { config, error = '' } = parsedKubeconfig(text, path)
  if (!config) return `is not a valid kubeconfig: ${error.replace(`${path}: `, '').split('\n', 1)[0]}`
  const { contexts, currentContext } = config
  return currentContext && !entryNamed(contexts, currentContext) ? `does not define its current context ${currentContext}` : config
}
