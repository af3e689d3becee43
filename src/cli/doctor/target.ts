/** Selects the cluster that `quorate doctor` and `quorate e2e` work on, and connects to it. */
import { resolve } from 'node:path'
import { type Command, Option } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { silentLogger } from '../../base/logger.js'
import { realRandom } from '../../base/random.js'
import type { Client, Transport } from '../../client/client.js'
import type { HostedDeps } from '../../client/hosted.js'
import { commandTransport, userAgentOf } from '../../client/kubeconfig/connect.js'
import { type ContextAccess, isNodeOf, readKubeconfig, readUserKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { retryingTransport } from '../../client/retrying-transport.js'
import { restClient } from '../../client/rest-client.js'
import type { DoctorTarget } from '../../doctor/run/doctor.js'
import { localHosts } from '../../doctor/run/local-hosts.js'
import type { KubectlTarget } from '../../doctor/objects/kubectl.js'
import { userKubeconfigs } from '../../local/api/user-kubeconfig.js'
import { openCluster } from '../../local/clusters.js'
import { kindApiUrl, kindContextName } from '../../local/config/kind/context-entries.js'
import type { LocalContext } from '../../local/context.js'
import { apiUrl, contextName, listClusterNames, parseState } from '../../local/home/cluster-state.js'
import { clusterPaths } from '../../local/home/paths.js'
import { thisMachine } from './real-hosts.js'

/** The time for which a request may make no progress. */
const requestTimeoutMs = 15_000

export interface TargetFlags {
  readonly cluster?: string
  readonly kubeconfig?: string
  readonly context?: string
}

export function withTargetOptions(command: Command): Command {
  const cluster = new Option('-c, --cluster <name>', 'Name of a local cluster to check instead of a kubeconfig context')
  return command
    .option('--kubeconfig <file>', 'Path of the kubeconfig file (default: $KUBECONFIG or ~/.kube/config)')
    .option('--context <name>', 'Kubeconfig context to use (default: the current context)')
    .addOption(cluster.conflicts(['kubeconfig', 'context']))
}

export async function accessOf(context: LocalContext, { cluster, kubeconfig, context: chosen }: TargetFlags): Promise<ContextAccess> {
  const asIs = (path: string) => path
  if (cluster !== undefined) return readKubeconfig((await openCluster(context, cluster).files()).paths.kubeconfig, asIs)
  const files = userKubeconfigs(context, kubeconfig)
  const access = readUserKubeconfig(files, { context: chosen, env: process.env })
  if (!access)
    throw new QuorateError('KubeconfigMissing', `no kubeconfig found at ${files.join(' or ')}`, {
      remedy: 'Specify a kubeconfig file with --kubeconfig, or a local cluster with --cluster.',
    })
  return access
}

/** Returns the flags with which kubectl reaches the same cluster from any directory, even after the current context has changed. */
export async function kubectlTargetOf(
  context: LocalContext,
  { cluster, kubeconfig }: TargetFlags,
  { name }: Pick<ContextAccess, 'name'>,
): Promise<KubectlTarget> {
  // The user's kubeconfig may have no context for a local cluster.
  if (cluster !== undefined) return { kubeconfig: (await openCluster(context, cluster).files()).paths.kubeconfig, context: name }
  // Another shell can have another $KUBECONFIG, with a context of the same name. The flag cannot take a list of files.
  const [file, ...others] = kubeconfig || context.kubeconfigVariable ? userKubeconfigs(context, kubeconfig) : []
  return { kubeconfig: file && others.length === 0 ? resolve(file) : undefined, context: name }
}

/** Shortens the request timeout, so that an unresponsive server is reported quickly. */
function withRequestTimeout(wire: Transport): Transport {
  return {
    request: (request) => wire.request({ timeoutMs: requestTimeoutMs, ...request }),
    stream: (request) => wire.stream(request),
    close: () => wire.close(),
  }
}

export function connectionDeps({ clock }: LocalContext): HostedDeps {
  return { clock, random: realRandom(), logger: silentLogger, resolvePath: (path) => path }
}

export function clientOf(context: LocalContext, access: ContextAccess, component: string): Client {
  const transport = retryingTransport(commandTransport(access, connectionDeps(context)), {
    clock: context.clock,
    waitMsMax: requestTimeoutMs,
  })
  return restClient(withRequestTimeout(transport), { userAgent: userAgentOf(component) })
}

/** Returns the name of the local cluster that has this context's name. A context kind-NAME can also be a real kind cluster's. */
export function localClusterOf(context: LocalContext, access: ContextAccess): string | undefined {
  return listClusterNames(context.home).find(
    (name) => contextName(name) === access.name || (kindContextName(name) === access.name && servesApiAt(context, name, access.server)),
  )
}

function servesApiAt({ home }: LocalContext, name: string, server: string): boolean {
  try {
    const state = parseState(clusterPaths(home, name))
    return state ? [apiUrl(state), kindApiUrl(state)].includes(server) : false
  } catch {
    // A damaged state file must not prevent the diagnosis of a real kind cluster.
    return false
  }
}

export async function patientOf(context: LocalContext, access: ContextAccess): Promise<DoctorTarget> {
  const client = clientOf(context, access, 'quorate-doctor')
  const local = localClusterOf(context, access)
  if (local !== undefined) return { access, client, machines: await localHosts(openCluster(context, local), context.clock) }
  const machine = isNodeOf(access) ? await thisMachine() : undefined
  return { access, client, machines: { hosts: machine ? [machine] : [], shared: [] } }
}
