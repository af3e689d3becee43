/** Serves a test cluster over HTTPS on the loopback address, and creates a kubeconfig for its administrator. */
import { ClientCertificates } from '../apiserver/http/certificate.js'
import { listen } from '../apiserver/http/listen.js'
import type { ApiServer } from '../apiserver/server.js'
import type { Clock } from '../base/clock.js'
import { createLeaf, type KeyPair } from '../pki/certificates.js'
import { createKubeconfig, kubeconfigText } from '../pki/kubeconfig.js'
import { validAtAnyTime } from './validity.js'

/** A ServedCluster is the HTTPS endpoint of a cluster that was started with the `serve` option. */
export interface ServedCluster {
  /** This is the API server's URL, such as `https://127.0.0.1:41234`. */
  readonly url: string
  /** Holds the contents of a kubeconfig file for a member of `system:masters`. It includes a private key. */
  readonly kubeconfig: string
  /** Stops serving HTTPS. The cluster keeps running. `Cluster.stop` calls this method for you. */
  close(): Promise<void>
}

const maxRequestBytes = 3 * 2 ** 20
const host = '127.0.0.1'

export async function serve(server: ApiServer, ca: KeyPair, port: number, clock: Clock): Promise<ServedCluster> {
  const names = { dnsNames: ['localhost', 'kubernetes.default.svc'], ipAddresses: [host] }
  const leaf = await createLeaf(ca, { commonName: 'kube-apiserver', usages: ['server'], ...names, ...validAtAnyTime })
  const listening = await listen({
    host,
    port,
    maxRequestBytes,
    ...leaf,
    clientCertificates: new ClientCertificates({ clock, users: ca.cert }),
    handle: (request, responder) => server.handle(request, responder),
  })
  const url = `https://${host}:${listening.port}`
  const config = await createKubeconfig({ ca, server: url, user: 'kubernetes-admin', groups: ['system:masters'], ...validAtAnyTime })
  return { url, kubeconfig: kubeconfigText(config), close: () => listening.close(0) }
}
