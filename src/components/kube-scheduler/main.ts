/** `quorate kube-scheduler` runs the scheduler with upstream's flags and configuration file. */
import { hostname } from 'node:os'
import { QuorateError } from '../../base/errors.js'
import { Health } from '../../apiserver/health.js'
import { actionRecorder, eventRecorder } from '../../client/event-recorder/recorder.js'
import { electLeader, type LeaderElection } from '../../client/leader-election/leader-election.js'
import { defaultConfig, defaultSchedulerName, type SchedulerConfig } from '../../scheduler/config/config.js'
import { hasVerb } from '../../scheduler/config/extenders.js'
import { Extender } from '../../scheduler/extenders/extender.js'
import { type RunningScheduler, runScheduler } from '../../scheduler/scheduler.js'
import definitions from '../../component-base/flags/data/kube-scheduler.json' with { type: 'json' }
import { silentLogger } from '../../base/logger.js'
import { featuresOf } from '../../component-base/features/feature-gates.js'
import { durationMs, FlagError, type FlagDefinition, type Flags, parseFlags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import type { ComponentMain } from '../../component-base/components/component.js'
import { connectAccess } from '../../client/kubeconfig/connect.js'
import { componentAccess, isInCluster } from '../../client/kubeconfig/in-cluster.js'
import { servingFlags, servingOf } from '../serving-flags.js'
import { requestMetrics } from '../../client/client-metrics.js'
import { serve } from '../../apiserver/component-server/serve.js'
import { versionLine } from '../../api/version.js'
import { componentMetrics } from '../../component-base/process-metrics.js'
import { parseFlagPath } from '../../component-base/flags/flag-files.js'
import { type DocumentedFlags, usage } from '../../component-base/flags/usage.js'
import { ignoredFlags } from '../../component-base/ignored/ignored-flags.js'
import { permissiveConfigFlag } from '../../component-base/flags/own-flags.js'
import { logIgnored, logTolerated, warningsAndErrors } from '../../component-base/ignored/ignored-settings.js'
import { type Candidacy, runCandidate, scaledElection } from '../candidate.js'
import { tlsLimits } from '../tls-limits.js'
import { checkSchedulerFile } from './config-file.js'
import { extenderTransport } from './extender-transport.js'

const name = 'kube-scheduler'

const table: DocumentedFlags = {
  component: name,
  description: 'Run the Kubernetes scheduler, which assigns pods to nodes.',
  example: '--kubeconfig=/etc/kubernetes/scheduler.conf',
  reference: 'https://kubernetes.io/docs/reference/command-line-tools-reference/kube-scheduler/',
  definitions: [...(definitions as readonly FlagDefinition[]), permissiveConfigFlag],
  implemented: new Set([
    ...servingFlags,
    'config',
    'kubeconfig',
    'pod-max-in-unschedulable-pods-duration',
    'leader-elect',
    'leader-elect-lease-duration',
    'leader-elect-renew-deadline',
    'leader-elect-retry-period',
    'leader-elect-resource-name',
    'leader-elect-resource-namespace',
    permissiveConfigFlag.name,
    'feature-gates',
    'v',
    'logging-format',
  ]),
}

export const kubeScheduler: ComponentMain = {
  name,
  version: versionLine,
  flags: table,
  flagChecks: [(flags) => featuresOf(flags, { component: name, logger: silentLogger }), checkElectionFlags, tlsLimits],
  ignoredFlags: (flags) => ignoredFlags(flags, { component: name }),
  fileChecks: {
    config({ text, source, flags }, ignore) {
      const { config, ignored } = checkSchedulerFile(text, source)
      electionOf(flags, config)
      ignore(ignored)
    },
  },
  help: () => usage(table),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    if (flags.string('kubeconfig') === '' && flags.string('config') === '' && !isInCluster(deps))
      throw new FlagError(
        '--kubeconfig or --config is required outside a pod',
        'Specify a kubeconfig file, for example --kubeconfig=/etc/kubernetes/scheduler.conf.',
      )
    return runCandidate(deps, (candidacy) => startScheduler(flags, deps, candidacy))
  },
}

async function startScheduler(flags: Flags, deps: HostedDeps, { identity, onLost }: Candidacy) {
  const { clock, random, logger } = deps
  const config = readConfig(flags, deps)
  const settings = electionOf(flags, config)
  const election = settings && scaledElection({ ...settings, identity })
  const kubeconfig = config.kubeconfig || flags.string('kubeconfig')
  if (kubeconfig === '' && !isInCluster(deps))
    throw new QuorateError('FlagMissing', 'a kubeconfig file is required outside a pod', {
      remedy: 'Pass --kubeconfig, or set clientConnection.kubeconfig in the --config file.',
    })
  const ending = new AbortController()
  const extenders = config.extenders.filter(hasVerb).map((each) => new Extender(each, extenderTransport(each, deps, ending.signal)))
  const metrics = componentMetrics()
  featuresOf(flags, { component: name, logger }).measure(metrics)
  logIgnored(logger, ignoredFlags(flags, { component: name }))
  const leads = metrics.gauge('leader_election_master_status', '1 if this process is the leader, and 0 if it is a standby.', ['name'])
  const access = componentAccess(kubeconfig, deps)
  const observe = requestMetrics(metrics, clock)
  const client = connectAccess(access, deps, { userAgent: name, observe, sharedEvents: deps.sharedEvents })
  // Slow writes of events must not take the request slots of bindings and Lease renewals.
  const eventClient = connectAccess(access, deps, { userAgent: name, observe })
  // As upstream, the source of events is the schedulerName, not the name of the binary.
  const component = config.profiles[0]?.schedulerName ?? defaultSchedulerName
  const reporting = { client: eventClient, clock, random, logger, component, signal: ending.signal }
  const events = actionRecorder({ ...reporting, host: deps.hostname ?? hostname() })
  let scheduler: RunningScheduler | undefined
  let elected: LeaderElection | undefined
  const health = new Health()
  health.add({ name: 'leaderElection', check: () => checkElection(elected) }, 'healthz', 'livez')
  health.add({ name: 'sched-handler-sync', check: () => undefined }, 'readyz')
  const serving = servingOf(flags, deps, { component: name, usesServiceAccount: kubeconfig === '' })
  const server = serving.port === 0 ? undefined : await serve({ ...serving, component: name, deps, health, metrics })

  const work = (signal: AbortSignal) => {
    scheduler = runScheduler({ client, clock, random, logger, events, config, extenders, metrics, signal })
  }
  const stop = async (how?: { crash?: boolean }) => {
    ending.abort()
    await elected?.stop({ release: !how?.crash })
    if (!how?.crash) await scheduler?.stopped
    await Promise.all([server?.close(how), serving.close(), client.close(), eventClient.close()])
  }
  if (!election) work(ending.signal)
  else {
    leads.set([election.name], 0)
    const onLeading = (signal: AbortSignal) => {
      leads.set([election.name], 1)
      work(signal)
    }
    elected = electLeader({ client, clock, random, logger, events: eventRecorder(reporting), ...election, onLeading })
    // Stop everything after losing the Lease, so that scheduling cannot continue by mistake.
    void elected.ended.then(async (how) => {
      if (how !== 'lost' || ending.signal.aborted) return
      // Release the Lease, so that the next leader need not wait for it to expire.
      await elected?.stop({ release: true })
      await stop({ crash: true })
      onLost()
    })
  }
  return { stop }
}

function readConfig(flags: Flags, { resolvePath, logger }: HostedDeps): SchedulerConfig {
  const unschedulableMsMax = flags.durationMs('pod-max-in-unschedulable-pods-duration')
  const file = flags.string('config')
  if (file === '') return { ...defaultConfig, unschedulableMsMax }
  const { config, ignored } = parseFlagPath('config', resolvePath(file), (text) => checkSchedulerFile(text, file, logger))
  const { errors } = warningsAndErrors(ignored)
  if (errors.length > 0 && !flags.bool(permissiveConfigFlag.name))
    throw new QuorateError('BadConfig', `--config: cannot use ${file}: ${errors.join(' ')}`, { remedy: 'Correct or remove each field.' })
  logTolerated(logger, ignored)
  return { ...config, unschedulableMsMax }
}

/** A configuration file may supply the durations that the flags leave out, so the flags can be checked only without one. */
function checkElectionFlags(flags: Flags): void {
  if (flags.string('config') === '') electionOf(flags, defaultConfig)
}

/** Explicit flags override the configuration file. Returns undefined if leader election is off. */
function electionOf(flags: Flags, { leaderElection: config }: SchedulerConfig) {
  const text = (flag: string, configured: string | undefined) => (flags.has(flag) ? flags.string(flag) : configured || flags.string(flag))
  const elects = flags.has('leader-elect') ? flags.bool('leader-elect') : (config.leaderElect ?? true)
  if (!elects) return undefined
  const election = {
    namespace: unquoted(text('leader-elect-resource-namespace', config.resourceNamespace)),
    name: unquoted(text('leader-elect-resource-name', config.resourceName)),
    leaseDurationMs: durationMs(text('leader-elect-lease-duration', config.leaseDuration)),
    renewDeadlineMs: durationMs(text('leader-elect-renew-deadline', config.renewDeadline)),
    retryPeriodMs: durationMs(text('leader-elect-retry-period', config.retryPeriod)),
  }
  if (election.leaseDurationMs <= election.renewDeadlineMs)
    throw new FlagError('invalid --leader-elect-lease-duration: must be greater than --leader-elect-renew-deadline')
  if (election.renewDeadlineMs <= election.retryPeriodMs * 1.2)
    throw new FlagError('invalid --leader-elect-renew-deadline: must be greater than 1.2 times --leader-elect-retry-period')
  return election
}

/** Some defaults in upstream's flag reference are quoted. */
function unquoted(text: string): string {
  return text.replaceAll('"', '')
}

function checkElection(election: LeaderElection | undefined): void {
  if (election && !election.isHealthy()) throw new Error('failed election to renew leadership on lease')
}
