/** Turns a lab's hosts on and installs their software. */
import { hostScaleFile, timeoutScaleText } from '../../../base/node/timeout-scale-file.js'
import { bootTimeoutMs } from '../../command-host.js'
import { hostsFiles } from '../../config/layout/registries.js'
import { familiesOf } from '../../config/layout/subnets.js'
import { startLimitMs } from '../../context.js'
import { gatewayAddresses } from './addresses.js'
import { allSettled } from './all-settled.js'
import type { Host } from './driver.js'
import { proxyPort } from './gateway/config.js'
import { connectToLab } from './kubeconfig.js'
import type { Lab } from './lab.js'
import { recordMounts } from './software/files.js'
import { prepareHost } from './software/prepare.js'
import { installTools } from './tools/install.js'

/** A host that is already running is only resumed and prepared again, in case an earlier command was interrupted. */
export async function bootHosts(lab: Lab, hosts: readonly Host[]): Promise<void> {
  await allSettled(hosts.map((host) => bootHost(lab, host)))
  await lab.distribution.install?.(hosts, () => connectToLab(lab))
  await allSettled(hosts.map(async (host) => host.saveRoot?.()))
}

async function bootHost(lab: Lab, host: Host): Promise<void> {
  await host.boot(startLimitMs(lab.context, bootTimeoutMs))
  const scale = timeoutScaleText()
  if (scale) await host.write(hostScaleFile.path, scale, hostScaleFile.mode)
  await host.setPeers(lab.hosts())
  if (lab.isStock) return
  await recordMounts(host, lab.entry(host.name).settings?.mounts ?? [])
  const { settings } = lab.state
  const gateway = gatewayAddresses(lab.state).ip
  await prepareHost(host, lab.distribution.software, {
    proxy: lab.driver.pullsThroughProxy ? `http://${gateway}:${proxyPort}` : undefined,
    registries: hostsFiles(settings, gateway),
    containers: lab.state.containers,
    ipv6: familiesOf(settings).includes('IPv6'),
  })
  await installTools(lab, host)
}
