/** Connects to the API server as a node, with the node's newest client certificate. */
import type { Client, Transport } from '../../client/client.js'
import { awaitedTransport } from '../../client/awaited-transport.js'
import { restClient } from '../../client/rest-client.js'
import type { KeyPair } from '../../pki/certificates.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type KubeconfigClientOptions, kubeconfigTransport, userAgentOf } from '../../client/kubeconfig/connect.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { currentPair } from '../../client/kubeconfig/client-pair.js'
import { certificateProblem, explainRejections } from './rejections.js'
import { currentFile } from '../../pki/key-pair-store.js'

export interface KubeletUser {
  readonly kubeconfig: string
  /** --cert-dir */
  readonly certDir: string
  readonly nodeName: string
  /** Counts the requests (client/client-metrics.ts). */
  readonly observe?: NonNullable<KubeconfigClientOptions['observe']>
}

export interface KubeletConnection {
  readonly client: Client
  readonly credentials: {
    /** The resolved path on disk. */
    readonly certDir: string
    /** Resolves to undefined if the kubeconfig has no certificate. */
    readonly pair: Promise<KeyPair | undefined>
  }
}

/**
 * Returns a connection that logs why the cluster rejects its certificate. If `granted` is given, requests wait until it resolves and the
 * kubeconfig exists. Throws QuorateError if the kubeconfig is unusable.
 */
export function connectKubelet(user: KubeletUser, deps: HostedDeps, granted?: Promise<void>): KubeletConnection {
  const opened = granted?.then(() => open(user, deps)) ?? open(user, deps)
  const transport =
    opened instanceof Promise
      ? awaitedTransport(
          opened.then((each) => each.transport),
          deps.clock,
        )
      : opened.transport
  const pair = Promise.resolve(opened).then((each) => each.pair)
  // The caller that started the bootstrap reports its failure.
  pair.catch(() => undefined)
  return {
    client: restClient(transport, { userAgent: userAgentOf('kubelet') }),
    credentials: { certDir: deps.resolvePath(user.certDir), pair },
  }
}

function open(
  { kubeconfig, certDir, nodeName, observe = (wire) => wire }: KubeletUser,
  deps: HostedDeps,
): { readonly transport: Transport; readonly pair: KeyPair | undefined } {
  const { clock, logger, resolvePath } = deps
  const { cert, key, ca } = readKubeconfig(resolvePath(kubeconfig), resolvePath)
  if (!cert || !key) return { transport: kubeconfigTransport(kubeconfig, deps, { observe }), pair: undefined }
  const store = currentFile(resolvePath(certDir), 'kubelet-client')
  const pair = currentPair({ pair: { cert, key }, files: [], store, ca }, deps)
  const findProblem = () => certificateProblem({ cert: pair()?.cert ?? cert, ca, nodeName, nowMs: clock.now() })
  const transport = kubeconfigTransport(kubeconfig, deps, {
    renewedPair: store,
    observe: (wire, host) => observe(explainRejections(wire, { clock, logger, findProblem }), host),
  })
  return { transport, pair: pair() }
}
