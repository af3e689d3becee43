/** The half of the gateway that runs on this machine. */
import { join } from 'node:path'
import type { ComponentDeps, RunningComponent } from '../../../../base/component.js'
import type { LossyWrite } from '../../../../base/node/log-writer.js'
import { running } from '../../../../component-base/components/component.js'
import { thisPlatform } from '../../../home/platform.js'
import { serveHttpsProxy } from '../../../linux/container-host/https-proxy.js'
import { type Relay, relay } from '../../../relay.js'
import { startServiceAccess } from '../../../services/service-access.js'
import { type OuterGatewayConfig, sockets } from './config.js'
import { containerStarter, linkToContainer } from './container-link.js'
import { linkToNamespace } from './namespace-link.js'

export function startOuterGateway(config: OuterGatewayConfig, deps: ComponentDeps, write: LossyWrite): RunningComponent {
  const { clock, logger } = deps
  const { dir, link, proxy, registries } = config
  return running(async (fail) => {
    // Both halves run in this directory, where relative names keep the socket paths within the length limit.
    if (link.kind === 'namespace') process.chdir(dir)
    const addressOf = (name: string): string => (link.kind === 'namespace' ? name : thisPlatform().socketAddress(join(dir, name)))
    const relays: Relay[] = []
    if (proxy) relays.push(await serveHttpsProxy({ socket: addressOf(sockets.proxy), settings: proxy, clock, logger }))
    for (const { socket, target } of registries) relays.push(await relay({ path: addressOf(socket) }, target))
    const openTunnel = link.kind === 'container' && link.start ? containerStarter(link.start, deps) : undefined
    const services = await startServiceAccess({ ...config.services, tunnel: addressOf(sockets.tunnel) }, deps, openTunnel)
    const outbound = [...(proxy ? [sockets.proxy] : []), ...registries.map(({ socket }) => socket)]
    if (link.kind === 'namespace') relays.push(await linkToNamespace(link, deps, write, fail))
    else relays.push(await linkToContainer(link, deps, outbound, addressOf))
    return {
      async stop() {
        for (const each of relays) each.close()
        await services.close()
      },
    }
  })
}
