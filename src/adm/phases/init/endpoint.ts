/** Sets up the built-in control plane endpoint: a virtual IP for the control plane nodes, and a load balancer on each node. */
import { parseDurationMs } from '../../../base/duration.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { joinHostPort } from '../../../base/host-port.js'
import { retry } from '../../../base/poll.js'
import { scaled, scaledDuration, slowMachineHint } from '../../../base/timeout-scale.js'
import { httpsTransport } from '../../../client/https/transport.js'
import { loadBalancerUrl } from '../../endpoint/configuration.js'
import { loadBalancerPod, virtualIpPod } from '../../endpoint/manifests.js'
import { endpointObjects } from '../../endpoint/objects.js'
import { clusterUrl } from '../../kubeconfigs/kubeconfigs.js'
import { writePod } from '../../manifests/manifests.js'
import { ensureObjects } from '../../objects/ensure.js'
import type { Phase } from '../phase.js'
import { certificatesOf, type InitContext } from './context.js'
import { hostedIfCompact } from '../../compact/node.js'

const pollMs = 200
const requestStepMs = 500
const requestTimeoutMs = 5_000

/** kubeadm has no such phase, because it requires an external load balancer. */
export const endpointPhase: Phase<InitContext> = {
  name: 'endpoint',
  description: 'Generate the static Pod manifests for the built-in control plane endpoint',
  phases: [
    {
      name: 'load-balancer',
      description: 'Generate the static Pod manifest for the node-local load balancer',
      when: ({ endpoint }) => endpoint?.nodeLoadBalancer === true,
      run({ print, files, init, cluster }) {
        const { advertiseAddress, bindPort } = init.localAPIEndpoint
        print(`[endpoint] Creating static Pod manifest for the node-local load balancer at ${loadBalancerUrl}`)
        const caFile = `${cluster.certificatesDir}/ca.crt`
        writePod(files, loadBalancerPod({ caFile, firstServer: joinHostPort(advertiseAddress, bindPort) }))
      },
    },
    {
      name: 'virtual-ip',
      description: 'Generate the static Pod manifest for the control plane virtual IP',
      when: ({ endpoint }) => endpoint?.virtualIP !== undefined,
      run({ print, files, init, cluster, endpoint }) {
        const address = endpoint?.virtualIP ?? ''
        print(`[endpoint] Creating static Pod manifest for the virtual IP ${address}`)
        const pod = virtualIpPod({
          address,
          caFile: `${cluster.certificatesDir}/ca.crt`,
          nodeName: init.nodeRegistration.name,
        })
        writePod(files, hostedIfCompact(pod, cluster))
      },
    },
  ],
}

export const uploadEndpointPhase: Phase<InitContext> = {
  name: 'endpoint',
  description: 'Upload the EndpointConfiguration to a ConfigMap',
  when: ({ endpoint }) => endpoint?.virtualIP !== undefined || endpoint?.nodeLoadBalancer === true,
  async run(context) {
    const { print, client, endpoint = {} } = context
    print('[upload-config] Storing the endpoint configuration in ConfigMap "quorate-endpoint" in the "kube-system" Namespace')
    await ensureObjects(await client(), endpointObjects(endpoint))
    if (endpoint.virtualIP && !context.dryRun) await waitForVirtualIp(context)
  },
}

/** The later phases and all joining nodes connect through the virtual IP. */
async function waitForVirtualIp(context: InitContext): Promise<void> {
  const { print, clock, cluster, init, endpoint } = context
  const timeout = init.timeouts.kubernetesAPICall
  const url = clusterUrl(cluster, init.localAPIEndpoint)
  const ca = certificatesOf(context).pemOf('ca')
  let attempts = 0
  try {
    await retry({ clock, timeoutMs: parseDurationMs(timeout) ?? 0, intervalMs: pollMs }, async () => {
      // A connection that starts before this host has the address keeps its route to the network, so each attempt opens its own.
      const transport = httpsTransport({ url, tls: { ca }, clock })
      const timeoutMs = scaled(Math.min(++attempts * requestStepMs, requestTimeoutMs))
      const { status } = await transport.request({ method: 'GET', path: '/readyz', timeoutMs }).finally(() => void transport.close())
      if (status !== 200) throw new Error(`the endpoint returned HTTP ${status}`)
    })
    print(`[endpoint] The API server is reachable at ${url}`)
  } catch (error) {
    throw new QuorateError(
      'EndpointUnreachable',
      `the API server did not become reachable at ${url} within ${scaledDuration(timeout)}: ${messageOf(error)}`,
      {
        remedy: `To find out why this node does not hold the virtual IP ${endpoint?.virtualIP ?? ''}, check the log in /var/log/pods/kube-system_quorate-virtual-ip-*. ${slowMachineHint}`,
      },
    )
  }
}
