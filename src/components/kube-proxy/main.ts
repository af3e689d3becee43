/** `quorate kube-proxy` runs the nftables proxier with upstream's flags and configuration file. */
import { hostname } from 'node:os'
import { splitKey } from '../../api/object.js'
import type { RunningComponent } from '../../base/component.js'
import { actionRecorder } from '../../client/event-recorder/recorder.js'
import { canConnect } from '../../proxy/dns-probes.js'
import { ProxyHealth } from '../../proxy/health/proxy-health.js'
import { ServiceHealth } from '../../proxy/health/service-health.js'
import { healthCheckAddresses } from '../../proxy/node-view.js'
import { startProgram } from '../../proxy/program.js'
import { Proxier } from '../../proxy/proxier.js'
import { proxyMetrics } from '../../proxy/proxy-metrics.js'
import { metricsPage } from '../../apiserver/diagnostics/metrics-page.js'
import { type ZPages, zPages } from '../../apiserver/diagnostics/z-pages.js'
import { type Features, featuresOf } from '../../component-base/features/feature-gates.js'
import { FlagError, parseFlags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { healthPages, metricPages, type Pages, servePlain } from '../../proxy/pages.js'
import { type KubeProxyConfig, proxyModeOf } from '../../proxy/config.js'
import { connectAccess } from '../../client/kubeconfig/connect.js'
import { componentAccess, isInCluster } from '../../client/kubeconfig/in-cluster.js'
import { requestMetrics } from '../../client/client-metrics.js'
import { versionLine } from '../../api/version.js'
import { componentMetrics } from '../../component-base/process-metrics.js'
import { kubeProxyConfig } from './config.js'
import { addressFamilies, prepareKernel, removeTables } from '../../proxy/kernel-setup.js'
import { table } from './flags.js'
import { usage } from '../../component-base/flags/usage.js'
import { ignoredFlags } from '../../component-base/ignored/ignored-flags.js'
import { logIgnored } from '../../component-base/ignored/ignored-settings.js'
import { silentLogger } from '../../base/logger.js'

const name = 'kube-proxy'

export const kubeProxy: ComponentMain = {
  name,
  version: versionLine,
  flags: table,
  flagChecks: [(flags) => featuresOf(flags, { component: name, logger: silentLogger })],
  ignoredFlags: (flags) => ignoredFlags(flags, { component: name }),
  help: () => usage(table),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    const ignored = ignoredFlags(flags, { component: name })
    const config = kubeProxyConfig(flags, deps)
    const features = featuresOf(flags, { component: name, logger: deps.logger, configured: config.document.featureGates })
    logIgnored(deps.logger, ignored)
    if (flags.bool('cleanup')) return task(removeTables(deps))
    if (flags.bool('init-only')) return task(prepareKernel(config, deps))
    if (config.kubeconfig === '' && !isInCluster(deps))
      throw new FlagError(
        '--kubeconfig is required, or clientConnection.kubeconfig if you use --config',
        'Specify a kubeconfig file, for example --kubeconfig=/var/lib/kube-proxy/kubeconfig.conf.',
      )
    const paths = ['/configz', '/healthz', '/metrics', '/proxyMode']
    const pages = zPages({ component: name, clock: deps.clock, flags: flags.printed(), paths })
    return running(() => startProxy(config, deps, features, pages))
  },
}

/** Wraps a one-time task as a component. */
function task(work: Promise<void>): RunningComponent {
  return { ready: work, done: work, stop: () => work.catch(() => undefined) }
}

async function startProxy(config: KubeProxyConfig, deps: HostedDeps, features: Features, pages: ZPages) {
  const { clock, random, logger } = deps
  const nodeName = (config.hostnameOverride || deps.hostname || hostname()).trim().toLowerCase()
  const families = addressFamilies()
  const metrics = componentMetrics()
  features.measure(metrics)
  const own = proxyMetrics(metrics, families)
  // An invalid kubeconfig fails here, with its path in the error.
  const client = connectAccess(componentAccess(config.kubeconfig, deps), deps, { userAgent: name, observe: requestMetrics(metrics, clock) })
  await prepareKernel(config, deps)
  const ending = new AbortController()
  const events = actionRecorder({ client, clock, random, logger, component: name, host: nodeName, signal: ending.signal })
  const health = new ProxyHealth(clock, 2 * config.syncMs)
  const serviceHealth = new ServiceHealth({
    nodeName,
    logger,
    addresses: () => healthCheckAddresses(config.rules, families, proxier.node),
    isProxyHealthy: () => health.isHealthy,
    failed(key, message) {
      const about = { apiVersion: 'v1', kind: 'Service', metadata: splitKey(key) }
      events.event(about, 'Warning', 'FailedToStartServiceHealthcheck', message, { action: 'Listen' })
    },
  })
  const { rules, minSyncMs, syncMs } = config
  const proxier: Proxier = new Proxier({
    client,
    clock,
    random,
    logger,
    nodeName,
    families,
    rules,
    minSyncMs,
    syncMs,
    start: startProgram(),
    canConnect,
    health,
    serviceHealth,
    metrics: own,
  })
  const { signal } = ending
  const common: Pages = (path, accept) => (path === '/metrics' ? metricsPage(metrics, accept) : pages(path, accept))
  const servers = [
    { address: config.healthzBindAddress, handle: healthPages(health, own) },
    { address: config.metricsBindAddress, handle: metricPages(config, common) },
  ].filter(({ address }) => address !== '')
  try {
    await Promise.all(servers.map((server) => servePlain({ ...server, hardFail: config.bindAddressHardFail, deps, signal })))
  } catch (error) {
    ending.abort()
    await proxier.stop()
    throw error
  }
  logger.info('Proxying Services', {
    mode: proxyModeOf(config.document),
    node: nodeName,
    families: families.join(','),
    listRules: 'nft list table ip kube-proxy',
  })
  return {
    // Leave the rules in place, so that traffic keeps flowing while the proxy restarts.
    async stop() {
      ending.abort()
      await Promise.all([proxier.stop(), serviceHealth.close()])
      await client.close()
    },
  }
}
