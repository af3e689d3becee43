/**
 * Implements TLS bootstrapping. The kubelet submits a CSR with the bootstrap kubeconfig, waits for the certificate, and writes a kubeconfig
 * that refers to it. An existing valid certificate is reused.
 */
import { existsSync } from 'node:fs'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { writeFileAtomically } from '../../base/node/files.js'
import { retried, warning } from '../../base/warning.js'
import type { KeyPair } from '../../pki/certificates.js'
import type { HostedDeps } from '../../client/hosted.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import type { KeyAlgorithm } from '../../pki/key-pool.js'
import { requestCertificate } from './request.js'
import { currentFile, isValidAt, lifetimeOf, storedPair, storePair, isRenewalOf } from '../../pki/key-pair-store.js'

export interface KubeletBootstrap {
  /** The values of --kubeconfig and --bootstrap-kubeconfig, as paths on the node. */
  readonly kubeconfig: string
  readonly bootstrapKubeconfig: string
  /** --cert-dir */
  readonly certDir: string
  readonly nodeName: string
  /** The API server in the new kubeconfig. Defaults to the server in the bootstrap kubeconfig. */
  readonly server?: string
  readonly algorithm?: KeyAlgorithm | undefined
}

/**
 * Returns undefined if the kubeconfig is usable. Otherwise submits CSRs and resolves when a certificate is issued. Throws QuorateError
 * synchronously if the bootstrap kubeconfig is needed but missing.
 */
export function bootstrapKubelet(options: KubeletBootstrap, deps: HostedDeps, signal: AbortSignal): Promise<void> | undefined {
  const problem = kubeconfigProblem(options, deps)
  if (problem === undefined) return undefined
  if (!existsSync(deps.resolvePath(options.bootstrapKubeconfig)))
    throw new QuorateError(
      'NoCredentials',
      `${problem}, and the kubelet is unable to load bootstrap kubeconfig: stat ${options.bootstrapKubeconfig}: no such file or directory`,
      {
        remedy: 'Join the node again. To get the command, run "quorate token create --print-join-command" on a control plane node.',
      },
    )
  return requestClientCertificate(options, deps, signal)
}

async function requestClientCertificate(options: KubeletBootstrap, deps: HostedDeps, signal: AbortSignal): Promise<void> {
  const { logger, clock } = deps
  for (let failures = 0; ; failures++) {
    const client = connectKubeconfig(options.bootstrapKubeconfig, deps, { userAgent: 'kubelet' })
    try {
      const template = {
        nodeName: options.nodeName,
        algorithm: options.algorithm,
        signerName: 'kubernetes.io/kube-apiserver-client-kubelet',
      } as const
      writeCredentials(options, await requestCertificate(client, template, clock, signal), deps)
      logger.info('Received a client certificate', { node: options.nodeName })
      return
    } catch (error) {
      if (signal.aborted) throw error
      if (error instanceof QuorateError && error.code === 'RequestDenied') throw error
      logger.warn(warning('Failed to get a client certificate, retrying', retried), { error: messageOf(error) })
      await clock.sleep(Math.min(1_000 * 2 ** failures, 10_000), signal)
    } finally {
      await client.close()
    }
  }
}

/** Returns why the kubeconfig is unusable, or undefined if it has a valid certificate or uses other credentials. */
function kubeconfigProblem({ kubeconfig, certDir }: KubeletBootstrap, { clock, resolvePath }: HostedDeps): string | undefined {
  const file = resolvePath(kubeconfig)
  if (!existsSync(file)) return `${kubeconfig} does not exist`
  try {
    const { cert, ca } = readKubeconfig(file, resolvePath)
    if (cert === undefined || isValidAt(cert, clock.now())) return undefined
    // The certificate directory may hold a rotated certificate.
    const renewed = storedPair(resolvePath(certDir), 'kubelet-client')?.cert
    if (renewed !== undefined && isRenewalOf(renewed, cert, ca) && isValidAt(renewed, clock.now())) return undefined
    return `the client certificate in ${kubeconfig} expired on ${new Date(lifetimeOf(cert).toMs).toUTCString()}`
  } catch (error) {
    return messageOf(error)
  }
}

/** Stores the pair, links `kubelet-client-current.pem` to it, and writes a kubeconfig that refers to the link. */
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
  writeFileAtomically(resolvePath(kubeconfig), text, { durable: true })
}
