/** `quorate metrics-server` serves resource metrics for `kubectl top` and autoscalers, with the flags of upstream's metrics-server. */
import { joinHostPort } from '../../base/host-port.js'
import { Metrics } from '../../base/metrics.js'
import { Health } from '../../apiserver/health.js'
import { retryingTransport } from '../../client/retrying-transport.js'
import { restClient } from '../../client/rest-client.js'
import { type FlagDefinition, type Flags, loggingFormatFlag, parseFlags, verbosityFlag } from '../../component-base/flags/flags.js'
import { metricsServerManifests, outsideManifests } from '../../metrics-server/manifests.js'
import { Scraper } from '../../metrics-server/scraper.js'
import { UsageStore } from '../../metrics-server/usage.js'
import { nativeImage } from '../../manifests/images.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { componentAccess } from '../../client/kubeconfig/in-cluster.js'
import { accessTransport, userAgentOf } from '../../client/kubeconfig/connect.js'
import { printedManifests } from '../printed-manifests.js'
import { serve } from '../../apiserver/component-server/serve.js'
import { metricsRoutes } from '../../metrics-server/routes.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import { type DocumentedFlags, usage } from '../../component-base/flags/usage.js'

const name = 'metrics-server'

const definitions: readonly FlagDefinition[] = [
  {
    name: 'kubeconfig',
    type: 'string',
    help: 'Path to a kubeconfig file. Defaults to the ServiceAccount of the pod that runs this command.',
  },
  { name: 'bind-address', type: 'string', default: '0.0.0.0', help: 'IP address to listen on.' },
  { name: 'secure-port', type: 'int', default: '10250', help: 'Port to serve HTTPS on.' },
  { name: 'tls-cert-file', type: 'string', help: 'Path to the PEM serving certificate. If not set, one is generated at startup.' },
  { name: 'tls-private-key-file', type: 'string', help: 'Path to the private key for --tls-cert-file.' },
  { name: 'metric-resolution', type: 'duration', default: '15s', help: 'Time between scrapes of each kubelet.' },
  { name: 'kubelet-insecure-tls', type: 'bool', help: "Do not verify the kubelets' serving certificates." },
  {
    name: 'kubelet-preferred-address-types',
    type: 'stringSlice',
    default: 'InternalIP,ExternalIP,Hostname',
    help: 'Comma-separated node address types for connecting to a kubelet, in order of preference.',
  },
  {
    name: 'through-api-server',
    type: 'bool',
    help: "Reach the kubelets through the API server's node proxy. Use this with local clusters, whose node addresses are simulated.",
  },
  {
    name: 'print-manifests',
    type: 'bool',
    help: 'Print the manifests that install this component in a cluster, and exit. With --through-api-server, the manifests only register a metrics-server that you run on the same host as the API servers. A simulated cluster needs its port in --allow-local-ports.',
  },
  verbosityFlag,
  loggingFormatFlag,
]

const table: DocumentedFlags = {
  component: name,
  description:
    'Collect CPU and memory usage from the kubelets and serve it as the metrics.k8s.io API, which kubectl top and the HorizontalPodAutoscaler use.',
  example: '--print-manifests | kubectl apply -f -',
  definitions,
  implemented: new Set(definitions.map((definition) => definition.name)),
}

export const metricsServer: ComponentMain = {
  name,
  flags: table,
  help: () => usage(table),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    if (flags.bool('print-manifests'))
      return printedManifests(
        flags.bool('through-api-server') ? outsideManifests(flags.int('secure-port')) : metricsServerManifests(nativeImage(name)),
      )
    return running(() => start(flags, deps))
  },
}

async function start(flags: Flags, deps: HostedDeps) {
  const { clock, logger } = deps
  const access = componentAccess(flags.string('kubeconfig'), deps)
  const client = restClient(retryingTransport(accessTransport(access, deps), { clock }), { userAgent: userAgentOf(name) })
  const store = new UsageStore()
  const connect = (host: string, port: number) => {
    const server = `https://${joinHostPort(host, port)}`
    return accessTransport({ ...access, server, insecureSkipVerify: flags.bool('kubelet-insecure-tls') }, deps)
  }
  const scraper = new Scraper({
    clock,
    logger,
    client,
    store,
    periodMs: flags.durationMs('metric-resolution'),
    addressTypes: flags.list('kubelet-preferred-address-types'),
    ...(flags.bool('through-api-server') ? {} : { connect }),
  })
  const health = new Health()
  const hasMetrics = () => {
    if (!store.ready) throw new Error('no metrics to serve')
  }
  health.add({ name: 'metric-storage-ready', check: hasMetrics }, 'readyz')
  const [cert, key] = [
    readFlagFile(flags, 'tls-cert-file', deps.resolvePath),
    readFlagFile(flags, 'tls-private-key-file', deps.resolvePath),
  ]
  const server = await serve({
    component: name,
    host: flags.string('bind-address'),
    port: flags.int('secure-port'),
    deps,
    health,
    metrics: new Metrics(),
    ...(cert && key ? { cert, key } : {}),
    lookupAuthorities: true,
    auth: {
      authenticationClient: client,
      authorizationClient: client,
      anonymous: true,
      alwaysAllowPaths: ['/healthz', '/livez', '/readyz'],
      tokenTtlMs: 10_000,
      allowedTtlMs: 10_000,
      deniedTtlMs: 10_000,
    },
    ...metricsRoutes(store, client),
  })
  scraper.start()
  return {
    async stop(how?: { crash?: boolean }) {
      await scraper.stop()
      await server.close(how)
      await client.close()
    },
  }
}
