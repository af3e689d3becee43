/**
 * How a kubelet comes by its client certificate (Kubernetes documentation: TLS bootstrapping): with the bootstrap kubeconfig it asks
 * for one in its node's name, waits until it is granted, and writes it with a kubeconfig that names it. What is there and in force
 * is kept.
 */
import { existsSync } from 'node:fs'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { writeFileWhole } from '../../base/node/files.js'
import type { KeyPair } from '../../pki/certificates.js'
import type { HostedDeps } from '../../client/hosted.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { requestCertificate } from './request.js'
import { currentFile, isInForce, lifetimeOf, storedPair, storePair, succeeds } from '../../pki/key-pair-store.js'

export interface KubeletBootstrap {
  /** --kubeconfig and --bootstrap-kubeconfig, as they are called on the node. */
  readonly kubeconfig: string
  readonly bootstrapKubeconfig: string
  /** --cert-dir */
  readonly certDir: string
  readonly nodeName: string
  /** Where the kubelet reaches the API from then on. Default: where it has asked for its certificate. */
  readonly server?: string
}

/**
 * Undefined: the kubeconfig is usable. Else asks, with a request after the other, and resolves when a certificate is granted. Throws
 * QuorateError at once when there is nothing to ask with.
 */
export function bootstrapKubelet(options: KubeletBootstrap, deps: HostedDeps, signal: AbortSignal): Promise<void> | undefined {
  const fault = faultOf(options, deps)
  if (fault === undefined) return undefined
  if (!existsSync(deps.resolvePath(options.bootstrapKubeconfig)))
    throw new QuorateError('NoCredentials', `${fault}, and there is no ${options.bootstrapKubeconfig} to ask for another with`, {
      remedy: 'Join the node again: "quorate token create --print-join-command" on a control plane says how.',
    })
  return ask(options, deps, signal)
}

async function ask(options: KubeletBootstrap, deps: HostedDeps, signal: AbortSignal): Promise<void> {
  const { logger, clock } = deps
  for (let failures = 0; ; failures++) {
    const client = connectKubeconfig(options.bootstrapKubeconfig, deps, { userAgent: 'kubelet' })
    try {
      const wish = { nodeName: options.nodeName, signerName: 'kubernetes.io/kube-apiserver-client-kubelet' } as const
      writeCredentials(options, await requestCertificate(client, wish, clock, signal), deps)
      logger.info('The client certificate was granted', { node: options.nodeName })
      return
    } catch (error) {
      if (signal.aborted) throw error
      if (error instanceof QuorateError && error.code === 'RequestDenied') throw error
      logger.warn('No client certificate yet', { error: messageOf(error) })
      await clock.sleep(Math.min(1_000 * 2 ** failures, 10_000), signal)
    } finally {
      await client.close()
    }
  }
}

/** Undefined: there is a certificate in force, or something else to be known by, which is left alone. */
function faultOf({ kubeconfig, certDir }: KubeletBootstrap, { clock, resolvePath }: HostedDeps): string | undefined {
  const file = resolvePath(kubeconfig)
  if (!existsSync(file)) return `there is no ${kubeconfig}`
  try {
    const { cert, ca } = readKubeconfig(file, resolvePath)
    if (cert === undefined || isInForce(cert, clock.now())) return undefined
    // It may have been renewed beside the kubeconfig since.
    const renewed = storedPair(resolvePath(certDir), 'kubelet-client')?.cert
    if (renewed !== undefined && succeeds(renewed, cert, ca) && isInForce(renewed, clock.now())) return undefined
    return `the client certificate of ${kubeconfig} expired on ${new Date(lifetimeOf(cert).toMs).toUTCString()}`
  } catch (error) {
    return messageOf(error)
  }
}

/** The pair in a file of its own, `kubelet-client-current.pem` pointing to it, and a kubeconfig that names that. */
function writeCredentials(
  { kubeconfig, bootstrapKubeconfig, certDir, server: chosen }: KubeletBootstrap,
  pair: KeyPair,
  { clock, resolvePath }: HostedDeps,
): void {
  storePair(resolvePath(certDir), 'kubelet-client', pair, clock.now())
  const { server, ca, proxy, serverName, insecureSkipVerify } = readKubeconfig(resolvePath(bootstrapKubeconfig), resolvePath)
  const path = currentFile(certDir, 'kubelet-client')
  const text = writeYaml({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      {
        name: 'default-cluster',
        cluster: {
          server: chosen ?? server,
          'certificate-authority-data': ca && Buffer.from(ca).toString('base64'),
          'proxy-url': proxy?.href,
          'tls-server-name': serverName,
          'insecure-skip-tls-verify': insecureSkipVerify || undefined,
        },
      },
    ],
    users: [{ name: 'default-auth', user: { 'client-certificate': path, 'client-key': path } }],
    contexts: [{ name: 'default-context', context: { cluster: 'default-cluster', user: 'default-auth', namespace: 'default' } }],
    'current-context': 'default-context',
  })
  writeFileWhole(resolvePath(kubeconfig), text, { durable: true })
}
