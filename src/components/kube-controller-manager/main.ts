/** `quorate kube-controller-manager` runs the controllers with upstream's flags. */
import type { Client } from '../../client/client.js'
import { Health } from '../../apiserver/health.js'
import { startControllerManager } from '../../controllers/manager/manager.js'
import { serviceAccountClients } from '../../controllers/manager/service-account-client.js'
import { controllerNames, selectControllers } from '../../controllers/names.js'
import { queueNameOf } from '../../controllers/queue-names.js'
import { controllerMakers, makeControllers } from '../../controllers/registry.js'
import { VolumeMetrics } from '../../controllers/volume-metrics/volume-metrics.js'
import definitionsJson from '../../component-base/flags/data/kube-controller-manager.json' with { type: 'json' }
import { silentLogger } from '../../base/logger.js'
import { checkTokenSigningKey, mlDsaTokenGate } from '../token-signing-key.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import { featuresOf } from '../../component-base/features/feature-gates.js'
import { FlagError, type FlagDefinition, type Flags, parseFlags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import type { ComponentMain } from '../../component-base/components/component.js'
import { concurrencyFlags, controllerFlags, controllerOptions, loadBalancerRange, signerFlags } from './controller-options.js'
import { bareTransport, connectAccess, userAgentOf } from '../../client/kubeconfig/connect.js'
import { componentAccess, isInCluster } from '../../client/kubeconfig/in-cluster.js'
import type { ClusterAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import { servingFlags, servingOf } from '../serving-flags.js'
import { queueMetrics, requestMetrics } from '../../client/client-metrics.js'
import { serve, type Serving } from '../../apiserver/component-server/serve.js'
import { versionLine } from '../../api/version.js'
import { componentMetrics } from '../../component-base/process-metrics.js'
import { type DocumentedFlags, usage } from '../../component-base/flags/usage.js'
import { controllerManagerOwnFlags } from '../../component-base/flags/own-flags.js'
import { ignoredFlags } from '../../component-base/ignored/ignored-flags.js'
import { logIgnored } from '../../component-base/ignored/ignored-settings.js'
import { type Candidacy, runCandidate, scaledElection } from '../candidate.js'
import { tlsLimits } from '../tls-limits.js'

const name = 'kube-controller-manager'
const gates = { component: name, switched: [mlDsaTokenGate] }
const tokenKeyFlag = 'service-account-private-key-file'
const definitions = [...(definitionsJson as readonly FlagDefinition[]), ...controllerManagerOwnFlags]
const concurrency = concurrencyFlags(definitions)

const table: DocumentedFlags = {
  component: name,
  description: 'Run the built-in Kubernetes controllers, which move the cluster toward the state that its objects describe.',
  example: '--kubeconfig=/etc/kubernetes/controller-manager.conf --use-service-account-credentials',
  reference: 'https://kubernetes.io/docs/reference/command-line-tools-reference/kube-controller-manager/',
  definitions,
  implemented: new Set([
    ...servingFlags,
    ...controllerFlags,
    ...signerFlags,
    ...concurrency.map(({ flag }) => flag),
    'kubeconfig',
    'controllers',
    'use-service-account-credentials',
    'controller-shutdown-timeout',
    'leader-elect',
    'leader-elect-lease-duration',
    'leader-elect-renew-deadline',
    'leader-elect-retry-period',
    'leader-elect-resource-name',
    'leader-elect-resource-namespace',
    // These have no effect, because there are no cloud controllers, which would use the cluster name.
    'configure-cloud-routes',
    'cluster-name',
    'feature-gates',
    'v',
    'logging-format',
  ]),
}

export const kubeControllerManager: ComponentMain = {
  name,
  version: versionLine,
  flags: table,
  flagChecks: [
    (flags) => featuresOf(flags, { ...gates, logger: silentLogger }),
    enabledControllers,
    checkElection,
    loadBalancerRange,
    tlsLimits,
  ],
  ignoredFlags: (flags) => ignoredFlags(flags, gates),
  help: () => usage(table),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    const enabled = enabledControllers(flags)
    if (flags.string('kubeconfig') === '' && !isInCluster(deps))
      throw new FlagError(
        '--kubeconfig is required outside a pod',
        'Specify a kubeconfig file, for example --kubeconfig=/etc/kubernetes/controller-manager.conf.',
      )
    checkElection(flags)
    return runCandidate(deps, (candidacy) => startManager(flags, enabled, deps, candidacy))
  },
}

function enabledControllers(flags: Flags): ReadonlySet<string> {
  const { enabled, named, unknown } = selectControllers(flags.list('controllers'))
  if (unknown.length > 0)
    throw new FlagError(`--controllers: unknown controllers: ${unknown.join(', ')}`, `Choose from: ${controllerNames.join(', ')}.`)
  const missing = [...named].filter((each) => controllerMakers[each] === undefined)
  if (missing.length > 0)
    throw new FlagError(
      `--controllers: cannot enable ${missing.join(', ')}: not implemented in Quorate`,
      'Remove these names from --controllers.',
    )
  return enabled
}

/** Reports invalid durations as flag errors, because leader election would treat them as a bug. */
function checkElection(flags: Flags): void {
  const [lease, deadline, retry] = ['lease-duration', 'renew-deadline', 'retry-period'].map((each) =>
    flags.durationMs(`leader-elect-${each}`),
  )
  if ((lease ?? 0) <= (deadline ?? 0))
    throw new FlagError('invalid --leader-elect-lease-duration: must be greater than --leader-elect-renew-deadline')
  if ((deadline ?? 0) <= (retry ?? 0) * 1.2)
    throw new FlagError('invalid --leader-elect-renew-deadline: must be greater than 1.2 times --leader-elect-retry-period')
}

async function startManager(flags: Flags, enabled: ReadonlySet<string>, deps: HostedDeps, { identity, onLost }: Candidacy) {
  const { clock, random, logger } = deps
  const metrics = componentMetrics()
  const { isEnabled, measure } = featuresOf(flags, { ...gates, logger })
  measure(metrics)
  checkTokenSigningKey(tokenKeyFlag, readFlagFile(flags, tokenKeyFlag, deps.resolvePath), isEnabled)
  logIgnored(logger, ignoredFlags(flags, gates))
  const observeQueue = queueMetrics(metrics, clock)
  const observe = requestMetrics(metrics, clock)
  const leads = metrics.gauge('leader_election_master_status', '1 if this process is the leader, and 0 if it is a standby.', ['name'])
  const options = { ...controllerOptions(flags, deps), volumeMetrics: new VolumeMetrics(metrics) }
  const kubeconfig = flags.string('kubeconfig')
  const access = componentAccess(kubeconfig, deps)
  const client = connectAccess(access, deps, { userAgent: name, observe, sharedEvents: deps.sharedEvents })
  const accounts = flags.bool('use-service-account-credentials') ? accountClients(access, client, deps) : undefined
  const electing = flags.bool('leader-elect')
  // Leader election has a separate client, so that a renewal never waits behind the controllers' requests.
  const electionClient = connectAccess(access, deps, { userAgent: `${name}-leader-election`, observe })
  if (electing) leads.set([flags.string('leader-elect-resource-name')], 0)

  const serving = servingOf(flags, deps, { component: name, usesServiceAccount: kubeconfig === '' })
  const health = new Health()
  const server = serving.port === 0 ? undefined : await startServer()
  const manager = startControllerManager({
    client,
    clock,
    random,
    logger,
    ...(accounts ? { clientOf: accounts.clientOf } : {}),
    makeControllers: () => makeControllers(enabled, options),
    workers: Object.fromEntries(concurrency.map(({ flag, controller }) => [controller, flags.int(flag)])),
    observerOf: (controller, queue) => observeQueue(queueNameOf(controller.name), queue),
    shutdownTimeoutMs: flags.durationMs('controller-shutdown-timeout'),
    onLeading: (does) => leads.set([flags.string('leader-elect-resource-name')], does ? 1 : 0),
    ...(electing ? { election: { ...scaledElection(electionOf(flags)), identity, client: electionClient } } : {}),
  })
  health.add({ name: 'leaderElection', check: () => checkHealthy(manager.isHealthy()) }, 'healthz', 'livez', 'readyz')
  let stopping = false
  const shutdown = async (how?: { crash?: boolean }) => {
    stopping = true
    await manager.stop(how)
    await Promise.all([server?.close(how), serving.close(), accounts?.close(), client.close(), electionClient.close()])
  }
  // Stop everything after losing the Lease, so that no controller keeps running by mistake.
  void manager.ended.then(async (how) => {
    if (how !== 'lost' || stopping) return
    // Another manager may already lead, so the reconciles that are still running must not write.
    await Promise.all([accounts?.close(), client.close()])
    // Release the Lease, so that the next leader need not wait for it to expire. After a host suspend, that is usually this manager again.
    await manager.stop()
    await shutdown({ crash: true })
    onLost()
  })
  return { stop: shutdown }

  function startServer(): Promise<Serving> {
    const configz = () => ({ 'kubecontrollermanager.config.k8s.io': configOf(flags, enabled) })
    return serve({ ...serving, component: name, deps, health, metrics, configz })
  }
}

function electionOf(flags: Flags) {
  return {
    namespace: flags.string('leader-elect-resource-namespace'),
    name: flags.string('leader-elect-resource-name'),
    leaseDurationMs: flags.durationMs('leader-elect-lease-duration'),
    renewDeadlineMs: flags.durationMs('leader-elect-renew-deadline'),
    retryPeriodMs: flags.durationMs('leader-elect-retry-period'),
  }
}

function accountClients(access: ClusterAccess, root: Client, deps: HostedDeps) {
  const transport = bareTransport(access, deps)
  const clientOf = serviceAccountClients({ root, transport, userAgent: userAgentOf(name), clock: deps.clock })
  return { clientOf, close: () => transport.close() }
}

function checkHealthy(healthy: boolean): void {
  if (!healthy) throw new Error('failed election to renew leadership on lease')
}

/** Returns the /configz document, which holds the KubeControllerManagerConfiguration fields that the flags set. */
function configOf(flags: Flags, enabled: ReadonlySet<string>): unknown {
  return {
    Generic: {
      Port: flags.int('secure-port'),
      Address: flags.string('bind-address'),
      Controllers: flags.list('controllers').length ? flags.list('controllers') : ['*'],
      LeaderElection: {
        LeaderElect: flags.bool('leader-elect'),
        LeaseDuration: flags.string('leader-elect-lease-duration'),
        RenewDeadline: flags.string('leader-elect-renew-deadline'),
        RetryPeriod: flags.string('leader-elect-retry-period'),
        ResourceLock: 'leases',
        ResourceName: flags.string('leader-elect-resource-name'),
        ResourceNamespace: flags.string('leader-elect-resource-namespace'),
      },
    },
    KubeCloudShared: {
      ClusterName: flags.string('cluster-name'),
      ClusterCIDR: flags.string('cluster-cidr'),
      AllocateNodeCIDRs: flags.bool('allocate-node-cidrs'),
      UseServiceAccountCredentials: flags.bool('use-service-account-credentials'),
    },
    Enabled: [...enabled].filter((each) => controllerMakers[each] !== undefined),
  }
}
