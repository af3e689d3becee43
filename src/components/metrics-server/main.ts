/** `quorate metrics-server`: what `kubectl top` and autoscalers ask of a cluster, with the flags of the server that they know. */
import { Metrics } from '../../base/metrics.js'
import { jsonHeaders } from '../../apiserver/handler.js'
import { Health } from '../../apiserver/health.js'
import { patientTransport } from '../../client/patient-transport.js'
import { restClient } from '../../client/rest-client.js'
import { type FlagDefinition, type Flags, type FlagTable, parseFlags, usage } from '../../node/flags/flags.js'
import { answerMetrics, groupVersion, metricsRequestOf, resourceList } from '../../metrics-server/api.js'
import { metricsServerManifests, outsideManifests } from '../../metrics-server/manifests.js'
import { Scraper } from '../../metrics-server/scraper.js'
import { UsageStore } from '../../metrics-server/usage.js'
import { nativeImage } from '../../manifests/images.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../node/components/component.js'
import { inClusterAccess } from '../../client/kubeconfig/in-cluster.js'
import { accessTransport, userAgentOf } from '../../client/kubeconfig/connect.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { readFlagFile } from '../serving/flags.js'
import { printedManifests } from '../printed-manifests.js'
import { serve } from '../serving/serve.js'

const name = 'metrics-server'

const definitions: readonly FlagDefinition[] = [
  { name: 'kubeconfig', type: 'string', help: 'Kubeconfig to use. Without one: the service account of the pod that this runs in.' },
  { name: 'bind-address', type: 'string', default: '0.0.0.0', help: 'The address to listen on.' },
  { name: 'secure-port', type: 'int', default: '10250', help: 'The port of the HTTPS server.' },
  { name: 'tls-cert-file', type: 'string', help: 'Its certificate; made at the start when left out.' },
  { name: 'tls-private-key-file', type: 'string', help: 'The key of --tls-cert-file.' },
  { name: 'metric-resolution', type: 'duration', default: '15s', help: 'How often kubelets are asked.' },
  { name: 'kubelet-insecure-tls', type: 'bool', help: 'Take any certificate of a kubelet.' },
  {
    name: 'kubelet-preferred-address-types',
    type: 'stringSlice',
    default: 'InternalIP,ExternalIP,Hostname',
    help: 'Which address of a node to use, the first that it has.',
  },
  {
    name: 'through-api-server',
    type: 'bool',
    help: 'Ask kubelets by way of the API server: for nodes whose addresses are only simulated ("quorate up").',
  },
  { name: 'print-manifests', type: 'bool', help: 'Print what makes it part of a cluster, for "kubectl apply -f -", and end.' },
  { name: 'v', type: 'int', default: '0' },
]

const table: FlagTable = { component: name, definitions, implemented: new Set(definitions.map((definition) => definition.name)) }

export const metricsServer: ComponentMain = {
  name,
  help: () => usage(table, 'Serves what nodes and pods use (metrics.k8s.io).'),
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
  const { clock, logger, resolvePath } = deps
  const kubeconfig = flags.string('kubeconfig')
  const access = kubeconfig === '' ? inClusterAccess(deps) : readKubeconfig(resolvePath(kubeconfig), resolvePath)
  const client = restClient(patientTransport(accessTransport(access, deps), { clock }), { userAgent: userAgentOf(name) })
  const store = new UsageStore()
  const connect = (host: string, port: number) => {
    const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`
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
  const [cert, key] = [readFlagFile(flags, 'tls-cert-file', deps), readFlagFile(flags, 'tls-private-key-file', deps)]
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
    attributesOf({ method, path }) {
      const asked = metricsRequestOf(path)
      if (!asked || method !== 'GET') return undefined
      const resource = { ...asked, group: 'metrics.k8s.io', version: 'v1beta1', subresource: '' }
      return { verb: asked.name === '' ? 'list' : 'get', resource }
    },
    async handle(request, responder) {
      const respond = (answer: object) => responder.respond(200, jsonHeaders, [Buffer.from(JSON.stringify(answer))])
      if (request.path === `/apis/${groupVersion}`) respond(resourceList)
      else {
        const asked = request.method === 'GET' ? metricsRequestOf(request.path) : undefined
        if (!asked) return false
        respond(await answerMetrics(store, client, asked, request.query.get('labelSelector') ?? ''))
      }
      return true
    },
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
