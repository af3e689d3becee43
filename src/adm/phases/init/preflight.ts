import { usesBuiltInNetwork } from '../../config/addons.js'
import { refreshImages } from '../../images/images.js'
import { checksFor, runChecks } from '../../preflight/check.js'
import { firstChecks } from '../../preflight/first-checks.js'
import { controlPlaneChecks, familiesOf, networkChecks, nodeChecks } from '../../preflight/init-checks.js'
import { thisMachine } from '../../preflight/machine.js'
import type { Phase } from '../phase.js'
import type { InitContext } from './context.js'

export const preflightPhase: Phase<InitContext> = {
  name: 'preflight',
  description: 'Run pre-flight checks',
  async run(initContext) {
    const { print, init, cluster, files, ignoredErrors, endpoint } = initContext
    print('[preflight] Running pre-flight checks')
    const context = {
      machine: thisMachine(files),
      node: init.nodeRegistration,
      cluster,
      bindPort: init.localAPIEndpoint.bindPort,
      virtualIP: endpoint?.virtualIP,
      builtInNetwork: usesBuiltInNetwork(initContext),
      podSubnet: cluster.networking.podSubnet,
      families: familiesOf([cluster.networking.serviceSubnet, cluster.networking.podSubnet, init.localAPIEndpoint.advertiseAddress]),
    }
    const ignored = [...ignoredErrors, ...(init.nodeRegistration.ignorePreflightErrors ?? [])]
    const checks = checksFor(initContext, [...nodeChecks, ...networkChecks, ...controlPlaneChecks, ...firstChecks])
    const { warnings } = await runChecks(checks, context, ignored)
    for (const warning of warnings) print(`\t${warning}`)
    if (!initContext.dryRun) await refreshImages(cluster, init.nodeRegistration, initContext)
  },
}
