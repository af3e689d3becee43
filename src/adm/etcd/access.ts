/**
 * Finds the endpoints and certificates of etcd. The sources, in order of precedence, are etcdctl's flags and variables, the local API
 * server's manifest or unit (for stacked and external etcd alike), and the local etcd member.
 */
import { QuorateError } from '../../base/errors.js'
import type { ChannelTls } from '../../base/node/grpc/channel.js'
import { apiServerFlags } from '../machine/installed.js'
import type { NodeFiles } from '../machine/node-files.js'
import { manifestDirectory } from '../manifests/manifests.js'
import { ownMember } from './own-member.js'

export interface EtcdAccess {
  readonly endpoints: readonly string[]
  readonly tls?: ChannelTls
}

/** Settings from the command line or from a manifest. Certificates are file paths. */
export interface EtcdAccessFlags {
  readonly endpoints?: readonly string[]
  readonly cacert?: string
  readonly cert?: string
  readonly key?: string
}

/** Throws QuorateError EtcdUnknown if no endpoint is found, or CertificateMissing if a file does not exist. */
export function etcdAccess(flags: EtcdAccessFlags, files: NodeFiles): EtcdAccess {
  const found = ofApiServer(files) ?? ofMember(files)
  const endpoints = (flags.endpoints ?? found?.endpoints ?? []).map((each) => (each.includes('://') ? each : `https://${each}`))
  if (endpoints.length === 0)
    throw new QuorateError(
      'EtcdUnknown',
      `cannot find the etcd endpoints: ${manifestDirectory} contains no kube-apiserver or etcd manifest`,
      {
        remedy: 'Run this command on a control plane node, or pass --endpoints https://HOST:2379 --cacert FILE --cert FILE --key FILE.',
      },
    )
  const wrong = endpoints.find((url) => !URL.canParse(url) || !/^https?:/.test(url))
  if (wrong)
    throw new QuorateError('BadUsage', `--endpoints: ${wrong} is not a valid etcd URL`, { remedy: 'Use the format https://HOST:2379.' })
  if (endpoints.every((url) => url.startsWith('http:'))) return { endpoints }
  // The TLS files belong together, so explicit ones are never mixed with discovered ones.
  const isGiven = [flags.cacert, flags.cert, flags.key].some((file) => file !== undefined)
  return { endpoints, tls: tlsOf(isGiven ? flags : (found ?? {}), files) }
}

/** Returns whether the host is a control plane node or runs an etcd member, even while its manifests are moved aside for a repair. */
export function usesEtcd(files: NodeFiles): boolean {
  return files.exists('/etc/kubernetes/pki/etcd') || (ofApiServer(files) ?? ownMember(files)) !== undefined
}

function ofApiServer(files: NodeFiles): EtcdAccessFlags | undefined {
  const [endpoints, ...tls] = apiServerFlags(files, 'etcd-servers', 'etcd-cafile', 'etcd-certfile', 'etcd-keyfile')
  return endpoints === undefined ? undefined : named(endpoints, tls)
}

function ofMember(files: NodeFiles): EtcdAccessFlags | undefined {
  const member = ownMember(files)
  const endpoints = member?.flag('advertise-client-urls')
  if (member === undefined || endpoints === undefined) return undefined
  const ca = member.flag('trusted-ca-file')
  // kubeadm generates a client certificate for health checks in the same directory.
  const client = ca?.replace(/[^/]+$/, 'healthcheck-client')
  return named(endpoints, [ca, client && `${client}.crt`, client && `${client}.key`])
}

function named(endpoints: string, [cacert, cert, key]: readonly (string | undefined)[]): EtcdAccessFlags {
  return { endpoints: endpoints.split(','), ...(cacert ? { cacert } : {}), ...(cert ? { cert } : {}), ...(key ? { key } : {}) }
}

function tlsOf({ cacert, cert, key }: EtcdAccessFlags, files: NodeFiles): ChannelTls {
  const read = (flag: string, path: string) => {
    const text = files.read(path)
    if (text !== undefined) return text
    throw new QuorateError('CertificateMissing', `${path} does not exist`, { remedy: `Specify a different file with --${flag}.` })
  }
  if (Boolean(cert) !== Boolean(key)) throw new QuorateError('BadUsage', '--cert and --key must be used together')
  return {
    ...(cacert ? { ca: read('cacert', cacert) } : {}),
    ...(cert && key ? { cert: read('cert', cert), key: read('key', key) } : {}),
  }
}
