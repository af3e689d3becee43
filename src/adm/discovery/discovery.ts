/**
 * How a machine that knows only an address and a token finds the cluster that it is to join, and comes to trust it (kubeadm: token-based
 * discovery). kube-public/cluster-info is read without trust first; it counts when the token's signature vouches for it, and when the
 * authority in it is the one whose hash the administrator has given. Then the API is asked again, over TLS that this authority signs.
 */
import { createHmac, timingSafeEqual, X509Certificate } from 'node:crypto'
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import type { Transport } from '../../client/client.js'
import { currentCluster, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { EntryReader } from '../../client/kubeconfig/files.js'
import { authorityHash } from '../tokens/join-command.js'
import type { Discovery } from '../config/types.js'

export interface FoundCluster {
  /** https://HOST:PORT */
  readonly server: string
  readonly caPem: string
  /** How far the clock of this machine is before that of the cluster; undefined: not known. */
  readonly skewMs?: number
}

export interface DiscoveryDeps {
  readonly clock: Clock
  /** A way to the API: with this authority, or without trust. */
  connect(server: string, caPem: string | undefined): Transport
  /** Returns the content of the kubeconfig for file discovery. */
  read(path: string): Promise<Uint8Array | string>
}

const retryMs = 1_000
/** A token that was just made is signed within seconds; one that has expired never. */
const signatureMs = 30_000
/** Kubernetes' signers date certificates back by so much. */
const skewMsMax = 5 * 60_000
export const skewRemedy = 'Set it, and keep it so: timedatectl set-ntp true (or: chronyc makestep).'
const clusterInfoPath = '/api/v1/namespaces/kube-public/configmaps/cluster-info'

/** Tries until the timeout ("5m0s"). Throws QuorateError with what stood in the way last. */
export async function discover(discovery: Discovery, timeout: string, deps: DiscoveryDeps): Promise<FoundCluster> {
  if (discovery.file) return byFile(discovery.file.kubeConfigPath, deps)
  const token = discovery.bootstrapToken
  if (!token) throw new QuorateError('BadUsage', 'neither a token nor a file tells where the cluster is')
  const deadline = deps.clock.monotonic() + (parseDurationMs(timeout) ?? 0)
  let unknownSinceMs: number | undefined
  for (;;) {
    try {
      return await byToken(token, deps)
    } catch (error) {
      // What an untrusted answer says will not become right by waiting; what is not there yet may.
      if (!(error instanceof NotYet)) throw error
      unknownSinceMs = error.code === 'TokenUnknown' ? (unknownSinceMs ?? deps.clock.monotonic()) : undefined
      if (unknownSinceMs !== undefined && deps.clock.monotonic() - unknownSinceMs >= signatureMs) throw error
      if (deps.clock.monotonic() >= deadline)
        throw new QuorateError('DiscoveryTimeout', `the cluster was not found within ${timeout}: ${error.message}`, {
          remedy: error.remedy,
          cause: error,
        })
      await deps.clock.sleep(retryMs)
    }
  }
}

/** Worth another try. */
class NotYet extends QuorateError {}

type ByToken = NonNullable<Discovery['bootstrapToken']>

async function byToken({ token, apiServerEndpoint, caCertHashes = [] }: ByToken, deps: DiscoveryDeps): Promise<FoundCluster> {
  const server = `https://${apiServerEndpoint}`
  const first = await clusterInfo(deps.connect(server, undefined), server)
  const skewMs = skewOf(first.date, deps.clock)
  const text = verified(first.info, token)
  const found = { ...byClusterInfo(text), skewMs }
  if (caCertHashes.length === 0) return found
  assertPinned(found.caPem, caCertHashes)
  // Whoever answered first may have been somebody else with the same text: now the connection itself proves it.
  const again = verified((await clusterInfo(deps.connect(server, found.caPem), server)).info, token)
  if (again !== text) throw new QuorateError('ClusterInfoChanged', 'cluster-info has changed between two reads', { remedy: 'Try again.' })
  return found
}

/** Throws QuorateError ClockSkew when certificates of the cluster would not hold on this machine yet, or no more. */
function skewOf(date: string | undefined, clock: Clock): number {
  const skewMs = date === undefined ? 0 : clock.now() - Date.parse(date)
  if (Math.abs(skewMs) > skewMsMax) throw new QuorateError('ClockSkew', skewText(skewMs), { remedy: skewRemedy })
  return skewMs
}

export function skewText(skewMs: number): string {
  const seconds = Math.round(Math.abs(skewMs) / 1000)
  const amount = seconds < 120 ? `${seconds} seconds` : `${Math.round(seconds / 60)} minutes`
  return `the clock of this machine is ${amount} ${skewMs < 0 ? 'behind' : 'ahead of'} that of the control plane`
}

async function clusterInfo(transport: Transport, server: string): Promise<{ info: ConfigMap; date: string | undefined }> {
  try {
    const { status, body, headers } = await transport.request({ method: 'GET', path: clusterInfoPath })
    if (status === 200) return { info: JSON.parse(new TextDecoder().decode(body)) as ConfigMap, date: headers.date }
    throw new NotYet('ClusterInfoMissing', `${server} answers ${status} when asked for kube-public/cluster-info`, {
      remedy: 'Run "quorate init phase bootstrap-token" on a control plane.',
    })
  } catch (error) {
    if (error instanceof NotYet) throw error
    throw new NotYet('ClusterUnreachable', `${server} cannot be reached: ${messageOf(error)}`, {
      remedy: 'See that the address is right, the control plane runs, and no firewall is between.',
    })
  } finally {
    await transport.close()
  }
}

/** The kubeconfig of cluster-info, when a signature by this token says that it is genuine. */
function verified({ data = {} }: ConfigMap, token: string): string {
  const [id = '', secret = ''] = token.split('.')
  const { kubeconfig } = data
  if (!kubeconfig)
    throw new NotYet('ClusterInfoMissing', 'cluster-info has no kubeconfig', {
      remedy: 'Run "quorate init phase bootstrap-token" on a control plane.',
    })
  const signature = data[`jws-kubeconfig-${id}`]
  if (!signature)
    throw new NotYet('TokenUnknown', `the token id "${id}" is not (or no longer) known to the cluster`, {
      remedy: 'Make a new one on a control plane: "quorate token create --print-join-command".',
    })
  const [header = '', , given = ''] = signature.split('.')
  const content = Buffer.from(kubeconfig).toString('base64url')
  const expected = createHmac('sha256', secret).update(`${header}.${content}`).digest()
  const actual = Buffer.from(given, 'base64url')
  if (actual.length !== expected.length || !timingSafeEqual(actual, expected))
    throw new QuorateError(
      'TokenWrong',
      `the signature of cluster-info does not fit the token "${id}": its secret is wrong, or somebody stands between`,
      {
        remedy: 'Check the token, or make a new one: "quorate token create --print-join-command".',
      },
    )
  return kubeconfig
}

function assertPinned(caPem: string, hashes: readonly string[]): void {
  const actual = authorityHash(caPem)
  if (hashes.some((hash) => hash.toLowerCase() === actual)) return
  throw new QuorateError('AuthorityWrong', `the cluster's authority has the hash ${actual}, which is not among those that are trusted`, {
    remedy: 'Compare with "quorate token create --print-join-command" on a control plane; if that differs, somebody stands between.',
  })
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
    // Said below.
  }
  throw new QuorateError('ClusterInfoUnusable', `${source} does not name a server and its authority`, {
    remedy: 'Run "quorate init phase bootstrap-token" on a control plane.',
  })
}
