/** Serves a test cluster over HTTPS on the loopback address, and creates a kubeconfig for its administrator. */
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import type { TokenRequest } from '../api/types/authentication-v1.js'
import { ClientCertificates } from '../apiserver/http/certificate.js'
import { listen } from '../apiserver/http/listen.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'
import { generateAdminKeys } from '../pki/admin-key.js'
import { createLeaf } from '../pki/certificates.js'
import type { Keys } from '../pki/key-pool.js'
import { createKubeconfig, kubeconfigText } from '../pki/kubeconfig.js'
import { validAtAnyTime } from '../pki/validity.js'
import { maxRequestBytes } from './runtime/control-plane.js'
import type { Runtime } from './runtime/runtime.js'

/** A ServedCluster is the HTTPS endpoint of a cluster that was started with the `serve` option. */
export interface ServedCluster {
  /** This is the API server's URL, such as `https://127.0.0.1:41234`. */
  readonly url: string
  /** Holds the contents of a kubeconfig file for a member of `system:masters`. It includes a private key. */
  readonly kubeconfig: string
  /** Stops serving HTTPS. The cluster keeps running. `Cluster.stop` calls this method for you. */
  close(): Promise<void>
}

const host = '127.0.0.1'
/** The clusters of a process share this key, because it is slow to generate. Each trusts only the certificate from its own CA. */
let adminKeys: Promise<Keys> | undefined

export async function serve(runtime: Runtime, port: number): Promise<ServedCluster> {
  const { ca, clock } = runtime
  const keys = (adminKeys ??= generateAdminKeys())
  const names = { dnsNames: ['localhost', 'kubernetes.default.svc'], ipAddresses: [host] }
  const leaf = await createLeaf(ca, { commonName: 'kube-apiserver', usages: ['server'], ...names, ...validAtAnyTime })
  const listening = await listen({
    host,
    port,
    maxRequestBytes,
    ...leaf,
    clientCertificates: new ClientCertificates({ clock, users: ca.cert }),
    handle: (request, responder) => runtime.handle(request, responder),
  })
  const url = `https://${host}:${listening.port}`
  const config = await createKubeconfig({ ca, server: url, user: 'kubernetes-admin', groups: ['system:masters'], keys, ...validAtAnyTime })
  return { url, kubeconfig: kubeconfigText(config), close: () => listening.close(0) }
}

/** A test may advance its clock by years. */
const tokenSeconds = 50 * 365 * 86_400

/** Returns a new token of a ServiceAccount, given as NAME or NAMESPACE/NAME, and the contents of a kubeconfig file with it. */
export async function serviceAccountKubeconfig(
  account: string,
  client: Client,
  url: string,
  caPem: string,
): Promise<{ token: string; kubeconfig: string }> {
  const [name = '', namespace = 'default'] = account.split('/').toReversed()
  const { status } = await client
    .resource(resources.serviceAccounts)
    .createSubresource<object, TokenRequest>(namespace, name, 'token', { spec: { expirationSeconds: tokenSeconds } })
  const token = status?.token ?? ''
  const kubeconfig = writeYaml({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'kubernetes', cluster: { server: url, 'certificate-authority-data': Buffer.from(caPem).toString('base64') } }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: 'kubernetes', user: name, namespace } }],
    'current-context': name,
  })
  return { token, kubeconfig }
}
