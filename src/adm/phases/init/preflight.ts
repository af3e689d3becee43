import { runChecks } from '../../preflight/check.js'
import { firstChecks } from '../../preflight/first-checks.js'
import { controlPlaneChecks, familiesOf, nodeChecks } from '../../preflight/init-checks.js'
import { thisMachine } from '../../preflight/machine.js'
import type { Phase } from '../phase.js'
import type { InitContext } from './context.js'

export const preflightPhase: Phase<InitContext> = {
  name: 'preflight',
  description: 'Run pre-flight checks',
  async run({ say, init, cluster, files, ignoredErrors, endpoint, skippedPhases = [] }) {
    say('[preflight] Running pre-flight checks')
    const context = {
      machine: thisMachine(files),
      node: init.nodeRegistration,
      cluster,
      bindPort: init.localAPIEndpoint.bindPort,
      virtualIP: endpoint?.virtualIP,
      builtInNetwork:
        cluster.networking.podSubnet !== undefined && !skippedPhases.some((path) => path === 'addon' || path === 'addon/network'),
      families: familiesOf([cluster.networking.serviceSubnet, cluster.networking.podSubnet, init.localAPIEndpoint.advertiseAddress]),
    }
    const ignored = [...ignoredErrors, ...(init.nodeRegistration.ignorePreflightErrors ?? [])]
    const { warnings } = await runChecks([...nodeChecks, ...controlPlaneChecks, ...firstChecks], context, ignored)
    for (const warning of warnings) say(`\t${warning}`)
  },
}
