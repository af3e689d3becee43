/**
 * Implements kubeadm's discovery, by which a node with only an address and a token establishes trust in a cluster. It first reads
 * kube-public/cluster-info without TLS verification, and checks the token's signature and the pinned CA hash. It then reads the ConfigMap
 * again over TLS that is verified with that CA.
 */
import { createHmac, timingSafeEqual, X509Certificate } from 'node:crypto'
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { retry } from '../../base/poll.js'
import { scaled, scaledDuration, slowMachineHint } from '../../base/timeout-scale.js'
import type { Transport } from '../../client/client.js'
import { currentCluster, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { EntryReader } from '../../client/kubeconfig/files.js'
import { caCertHash, certificatesOfBundle } from '../tokens/join-command.js'
import type { Discovery } from '../config/types.js'

export interface FoundCluster {
  /** https://HOST:PORT */
  readonly server: string
  readonly caPem: string
  /** How far this host's clock is ahead of the cluster's, if known. */
  readonly skewMs?: number
}

export interface DiscoveryDeps {
  readonly clock: Clock
  /** Connects to the API server. Without `caPem`, the server's certificate is not verified. */
  connect(server: string, caPem: string | undefined): Transport
  /** Returns the content of the kubeconfig for file discovery. */
  read(path: string): Promise<Uint8Array | string>
}

const retryMs = 1_000
/** How long to wait for a signature. A new token gets one within seconds, and an expired token never does. */
const signatureMs = 30_000
/** The Kubernetes signers backdate certificates by this amount. */
const skewMsMax = 5 * 60_000
export const skewRemedy = 'Synchronize the clock with "timedatectl set-ntp true" or "chronyc makestep".'
const clusterInfoPath = '/api/v1/namespaces/kube-public/configmaps/cluster-info'

/** Retries until the timeout, such as "5m0s". Throws a QuorateError that includes the last failure. */
export async function discover(discovery: Discovery, timeout: string, deps: DiscoveryDeps): Promise<FoundCluster> {
  if (discovery.file) return byFile(discovery.file.kubeConfigPath, deps)
  const token = discovery.bootstrapToken
  if (!token) throw new QuorateError('BadUsage', 'cannot discover the cluster: no bootstrap token or discovery file was specified')
  const { clock } = deps
  let unknownSinceMs: number | undefined
  let isTransient = false
  const shouldRetry = (error: unknown): boolean => {
    // A missing server or object may still appear, but waiting does not fix a failed verification.
    if (!(error instanceof RetryableError)) return false
    unknownSinceMs = error.code === 'TokenUnknown' ? (unknownSinceMs ?? clock.monotonic()) : undefined
    isTransient = unknownSinceMs === undefined || clock.monotonic() - unknownSinceMs < scaled(signatureMs)
    return isTransient
  }
  try {
    return await retry({ clock, timeoutMs: parseDurationMs(timeout) ?? 0, intervalMs: retryMs }, () => byToken(token, deps), shouldRetry)
  } catch (error) {
    if (!(error instanceof RetryableError && isTransient)) throw error
    throw new QuorateError('DiscoveryTimeout', `could not discover the cluster within ${scaledDuration(timeout)}: ${error.message}`, {
      remedy: error.remedy ? `${error.remedy} ${slowMachineHint}` : slowMachineHint,
      cause: error,
    })
  }
}

/** An error after which discovery tries again. */
class RetryableError extends QuorateError {}

type ByToken = NonNullable<Discovery['bootstrapToken']>

async function byToken({ token, apiServerEndpoint, caCertHashes = [] }: ByToken, deps: DiscoveryDeps): Promise<FoundCluster> {
  const server = `https://${apiServerEndpoint}`
  const first = await clusterInfo(deps.connect(server, undefined), server)
  const skewMs = skewOf(first.date, deps.clock)
  const text = verified(first.info, token)
  const found = { ...byClusterInfo(text), skewMs }
  if (caCertHashes.length === 0) return found
  const pinned = pinnedCas(found.caPem, caCertHashes)
  // An impostor could have replayed the first response. The second connection verifies the server itself.
  const again = verified((await clusterInfo(deps.connect(server, pinned), server)).info, token)
  if (again !== text)
    throw new QuorateError('ClusterInfoChanged', 'the cluster-info ConfigMap changed during discovery', {
      remedy: 'Run the command again.',
    })
  return found
}

/** Throws QuorateError ClockSkew if the skew is large enough to make the cluster's certificates appear invalid on this host. */
function skewOf(date: string | undefined, clock: Clock): number {
  const skewMs = date === undefined ? 0 : clock.now() - Date.parse(date)
  if (Math.abs(skewMs) > skewMsMax) throw new QuorateError('ClockSkew', skewText(skewMs), { remedy: skewRemedy })
  return skewMs
}

export function skewText(skewMs: number): string {
  const seconds = Math.round(Math.abs(skewMs) / 1000)
  const amount = seconds < 120 ? `${seconds} seconds` : `${Math.round(seconds / 60)} minutes`
  return `the clock of this host is ${amount} ${skewMs < 0 ? 'behind' : 'ahead of'} the clock of the control plane`
}

async function clusterInfo(transport: Transport, server: string): Promise<{ info: ConfigMap; date: string | undefined }> {
  try {
    const { status, body, headers } = await transport.request({ method: 'GET', path: clusterInfoPath })
    if (status === 200) return { info: JSON.parse(new TextDecoder().decode(body)) as ConfigMap, date: headers.date }
    throw new RetryableError('ClusterInfoMissing', `${server} returned HTTP ${status} for the ConfigMap kube-public/cluster-info`, {
      remedy: 'Run "quorate init phase bootstrap-token" on a control plane node.',
    })
  } catch (error) {
    if (error instanceof RetryableError) throw error
    throw new RetryableError('ClusterUnreachable', `cannot connect to ${server}: ${messageOf(error)}`, {
      remedy: 'Check that the address is correct, that the control plane is running, and that no firewall blocks the connection.',
    })
  } finally {
    await transport.close()
  }
}

/** Returns the kubeconfig in cluster-info after verifying its signature with the token. */
function verified({ data = {} }: ConfigMap, token: string): string {
  const [id = '', secret = ''] = token.split('.')
  const { kubeconfig } = data
  if (!kubeconfig)
    throw new RetryableError('ClusterInfoMissing', 'the cluster-info ConfigMap contains no kubeconfig', {
      remedy: 'Run "quorate init phase bootstrap-token" on a control plane node.',
    })
  const signature = data[`jws-kubeconfig-${id}`]
  if (!signature)
    throw new RetryableError('TokenUnknown', `token ID "${id}" is not valid for this cluster, or the token has expired`, {
      remedy: 'To create a new token, run "quorate token create --print-join-command" on a control plane node.',
    })
  const [header = '', , given = ''] = signature.split('.')
  const content = Buffer.from(kubeconfig).toString('base64url')
  const expected = createHmac('sha256', secret).update(`${header}.${content}`).digest()
  const actual = Buffer.from(given, 'base64url')
  if (actual.length !== expected.length || !timingSafeEqual(actual, expected))
    throw new QuorateError(
      'TokenWrong',
      `cannot verify the cluster-info signature with token "${id}": the token secret is wrong, or the connection is being intercepted`,
      {
        remedy: 'Check the token. To create a new one, run "quorate token create --print-join-command" on a control plane node.',
      },
    )
  return kubeconfig
}

/** Returns the CAs of the bundle that have one of the hashes. Anyone who has the token could have added the others. */
function pinnedCas(caPem: string, hashes: readonly string[]): string {
  const pinned = certificatesOfBundle(caPem).filter((ca) => hashes.some((hash) => hash.toLowerCase() === caCertHash(ca)))
  if (pinned.length > 0) return pinned.join('')
  const actual = caCertHash(caPem)
  throw new QuorateError(
    'AuthorityWrong',
    `the cluster CA has the hash ${actual}, which does not match any --discovery-token-ca-cert-hash`,
    {
      remedy:
        'Run "quorate token create --print-join-command" on a control plane node to get the correct hash. If it differs from the hash in this error, the connection is being intercepted.',
    },
  )
}

async function byFile(file: string, deps: DiscoveryDeps): Promise<FoundCluster> {
  const entry = currentCluster(parseKubeconfig(await deps.read(file), file))
  const { server, 'certificate-authority-data': data, 'certificate-authority': path } = entry?.value ?? {}
  return foundCluster(file, server, entry && new EntryReader('cluster', entry).pem('certificate-authority', data, path))
}

/** The text comes from the network, so a file name in it is ignored. */
function byClusterInfo(text: string): FoundCluster {
  const cluster = currentCluster(parseKubeconfig(text, 'cluster-info'))?.value
  return foundCluster('cluster-info', cluster?.server, cluster?.['certificate-authority-data'])
}

function foundCluster(source: string, server: string | undefined, caPem = ''): FoundCluster {
  try {
    if (server && new X509Certificate(caPem).ca) return { server, caPem }
  } catch {
    // The error below also covers an invalid certificate.
  }
  throw new QuorateError('ClusterInfoUnusable', `${source} does not contain an API server address and a CA certificate`, {
    remedy: 'Run "quorate init phase bootstrap-token" on a control plane node.',
  })
}
