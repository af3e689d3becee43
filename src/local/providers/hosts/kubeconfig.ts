/** The administrator's kubeconfig of a lab, for use on this machine. */
import { existsSync } from 'node:fs'
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import { QuorateError } from '../../../base/errors.js'
import { writeFileAtomically } from '../../../base/node/files.js'
import type { Client } from '../../../client/client.js'
import { currentCluster, currentUser, parseKubeconfig } from '../../../client/kubeconfig/config.js'
import { connectAsAdmin } from '../../api/api-access.js'
import type { AdminConnection } from '../../cluster.js'
import { apiUrl, contextName } from '../../home/cluster-state.js'
import { withPower } from './driver.js'
import type { Lab } from './lab.js'

export const adminConf = '/etc/kubernetes/admin.conf'

/** Copies the credentials from the first control plane node that has usable ones. Returns whether the lab has a kubeconfig now. */
export async function refreshKubeconfig(lab: Lab): Promise<boolean> {
  const hosts = lab.hosts('control-plane')
  for (const host of lab.isNew ? hosts : await withPower(hosts, 'on')) {
    // The file is missing before `init`.
    if (storeKubeconfig(lab, await host.read(adminConf).catch(() => ''))) return true
  }
  return existsSync(lab.paths.kubeconfig)
}

/** Takes the content of a host's admin.conf. Returns false if it is unusable, as a user who practices repairs may have left it. */
export function storeKubeconfig(lab: Lab, content: string): boolean {
  let text: string | undefined
  try {
    text = outerKubeconfig(lab, content)
  } catch {
    return false
  }
  if (text !== undefined) writeFileAtomically(lab.paths.kubeconfig, text)
  return text !== undefined
}

/** Throws QuorateError if no host has been initialized. */
export async function requireKubeconfig(lab: Lab): Promise<void> {
  if (await refreshKubeconfig(lab)) return
  throw new QuorateError('KubeconfigMissing', `no running control plane node of cluster "${lab.state.name}" has a usable ${adminConf}`, {
    remedy: `Run \`${lab.shellCommand}\`, and create the cluster there with \`${lab.distribution.installer} init\`.`,
  })
}

/** Takes only the embedded certificates, so that a file on a host cannot make kubectl run a program on this machine. */
function outerKubeconfig({ state }: Lab, content: string): string | undefined {
  const config = parseKubeconfig(content, adminConf)
  const cluster = currentCluster(config)?.value
  const user = currentUser(config)?.value
  const pems = [cluster?.['certificate-authority-data'], user?.['client-certificate-data'], user?.['client-key-data']]
  const [ca, certificate, key] = pems.map((pem) => pem && Buffer.from(pem).toString('base64'))
  if (!ca || !certificate || !key) return undefined
  const name = contextName(state.name)
  return writeYaml({
    apiVersion: 'v1',
    kind: 'Config',
    // Every API server certificate has the name "kubernetes". One from the user's own `init` lacks the address 127.0.0.1.
    clusters: [{ name, cluster: { server: apiUrl(state), 'tls-server-name': 'kubernetes', 'certificate-authority-data': ca } }],
    users: [{ name, user: { 'client-certificate-data': certificate, 'client-key-data': key } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  })
}

export function connectToLab({ context, paths }: Lab): Client {
  return connectAsAdmin(context, paths)
}

/** Connects on first use, because a lab has no kubeconfig before `init`, and each `init` creates a new CA. */
export function labConnection(lab: Lab): AdminConnection {
  let current: Client | undefined
  const connected = () => (current ??= connectToLab(lab))
  const close = async () => {
    await current?.close()
    current = undefined
  }
  return {
    client: {
      resource: (...args: Parameters<Client['resource']>) => connected().resource(...args),
      raw: async (request) => connected().raw(request),
      withUserAgent: (userAgent) => connected().withUserAgent(userAgent),
      close,
    },
    async reloadCredentials() {
      await refreshKubeconfig(lab)
      await close()
    },
  }
}
