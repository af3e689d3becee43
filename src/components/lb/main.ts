/**
 * `quorate lb` runs a TCP load balancer for the API servers in --backends. With --kubeconfig, it discovers the cluster's current API
 * servers, and uses --backends only to reach the cluster.
 */
import { QuorateError } from '../../base/errors.js'
import { type HostPort, joinHostPort, splitHostPort } from '../../base/host-port.js'
import { readServers, writeServers } from '../../lb/api-servers/file.js'
import { followApiServers } from '../../lb/api-servers/follow.js'
import { type Backend, type Balancer, balancerMessages, startBalancer } from '../../lb/balancer.js'
import { readyzCheck } from '../../lb/readyz.js'
import { FlagError, type FlagDefinition, loggingFormatFlag, parseFlags, verbosityFlag } from '../../component-base/flags/flags.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'
import { type DocumentedFlags, usage } from '../../component-base/flags/usage.js'

const definitions: readonly FlagDefinition[] = [
  {
    name: 'listen',
    type: 'string',
    default: '127.0.0.1:6443',
    section: 'load balancer',
    help: 'Address to accept client connections on, as HOST:PORT.',
  },
  {
    name: 'backends',
    type: 'strings',
    default: '',
    section: 'load balancer',
    help: 'Comma-separated API servers, each as NAME=HOST:PORT. Required.',
  },
  {
    name: 'ca-file',
    type: 'string',
    section: 'load balancer',
    help: 'Path to the CA certificate that verifies the API servers during /readyz checks. Required.',
  },
  {
    name: 'kubeconfig',
    type: 'string',
    section: 'load balancer',
    help: "Path to a kubeconfig file. If set, the load balancer discovers the cluster's API servers, and uses --backends only to reach the cluster initially or after a failure.",
  },
  {
    name: 'servers-file',
    type: 'string',
    section: 'load balancer',
    help: 'Path of a file that saves the discovered API servers across restarts. Use it with --kubeconfig.',
  },
  {
    name: 'check-interval',
    type: 'duration',
    default: '1s',
    section: 'load balancer',
    help: 'Time between health checks of a healthy API server.',
  },
  verbosityFlag,
  loggingFormatFlag,
]

const table: DocumentedFlags = {
  component: 'lb',
  description: 'Run a TCP load balancer that forwards connections to healthy API servers.',
  example: '--backends=cp-1=192.0.2.11:6443,cp-2=192.0.2.12:6443 --ca-file=/etc/kubernetes/pki/ca.crt',
  definitions,
  implemented: new Set(definitions.map(({ name }) => name)),
}

export const lb: ComponentMain = {
  name: 'lb',
  flags: table,
  help: () => usage(table),
  start(argv, deps) {
    const { clock, logger, resolvePath } = deps
    const flags = parseFlags(table, argv)
    const { host, port } = hostPort('listen', flags.string('listen'))
    const backends = flags.list('backends').map(backendOf)
    if (backends.length === 0)
      throw new FlagError('--backends is required', 'List the API servers, for example --backends=cp-1=127.0.0.1:6444,cp-2=127.0.0.1:6445.')
    const ca = readFlagFile(flags, 'ca-file', resolvePath)
    if (ca === undefined)
      throw new FlagError('--ca-file is required', 'Specify the cluster CA, for example --ca-file=/etc/kubernetes/pki/ca.crt.')
    const limits = { checkEveryMs: flags.durationMs('check-interval') }
    if (limits.checkEveryMs <= 0)
      throw new FlagError('invalid --check-interval: must be greater than zero', 'Specify a duration such as 1s.')
    const [kubeconfig, file] = [flags.string('kubeconfig'), flags.string('servers-file')]
    return running(async () => {
      const remembered = file === '' ? [] : readServers(resolvePath(file), logger)
      const known = remembered.length > 0 ? remembered : backends
      const ending = new AbortController()
      const healthOf = readyzCheck(ca, { keepUntil: ending.signal })
      const balancer = await startBalancer({ host, port, backends: known, healthOf, limits, clock, logger }).catch((error: unknown) => {
        const address = joinHostPort(host, port)
        throw new QuorateError('ListenFailed', `the load balancer cannot listen on ${address}: ${(error as Error).message}`, {
          cause: error,
          remedy: 'Choose another port with --listen.',
        })
      })
      logger.info(balancerMessages.started, {
        address: joinHostPort(host, balancer.port),
        backends: known.map(({ name }) => name).join(','),
      })
      if (kubeconfig !== '') follow(balancer, { known, backends, kubeconfig, file, signal: ending.signal }, deps)
      return {
        stop() {
          ending.abort(new Error('stopped'))
          return balancer.close()
        },
      }
    })
  },
}

interface Followed {
  readonly known: readonly Backend[]
  readonly backends: readonly Backend[]
  readonly kubeconfig: string
  readonly file: string
  readonly signal: AbortSignal
}

function follow(balancer: Balancer, { known, backends, kubeconfig, file, signal }: Followed, deps: HostedDeps): void {
  const { clock, logger, resolvePath } = deps
  let last = known
  void followApiServers({
    clock,
    logger,
    signal,
    connect: () => connectKubeconfig(kubeconfig, deps, { userAgent: 'quorate-lb' }),
    onServers(servers) {
      last = servers
      logger.info('Updated the list of API servers', { servers: servers.map(({ name }) => name).join(',') })
      balancer.setBackends(servers)
      if (file !== '') writeServers(resolvePath(file), servers)
    },
    // All known servers may have moved while this node was down, so also try the addresses from --backends.
    onFailure: () => balancer.setBackends([...last, ...backends]),
  })
}

function backendOf(text: string): Backend {
  const [name = '', address = ''] = text.split('=')
  return { name, ...hostPort('backends', address) }
}

function hostPort(flag: string, text: string): HostPort {
  // The port can be any spelling of a number, and an empty one means 0.
  const address = splitHostPort(text.replace(/[^:]*$/, (port) => String(Number(port))))
  if (!address?.host)
    throw new FlagError(`--${flag}: invalid address ${JSON.stringify(text)}`, 'Write the address as HOST:PORT, for example 127.0.0.1:6443.')
  return address
}
