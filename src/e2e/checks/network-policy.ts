import { scaled } from '../../base/timeout-scale.js'
import { resources } from '../../client/resources.js'
import { attemptText, hasFailed, isBlocked, tryPodsOnOneNode } from '../../test-pods/attempts.js'
import { type Station, startServer } from '../../test-pods/stations.js'
import { poll } from '../../test-pods/wait.js'
import { type CheckContext, type E2eCheck, Skipped } from '../check.js'

const enforcementMs = 15_000
const name = 'guarded'

/** Enforcement is optional in Kubernetes, and Flannel for one has none. The check is then skipped, so that the report says so. */
export const networkPolicy: E2eCheck = {
  id: 'policy',
  area: 'network',
  needs: ['same-node'],
  async run(context) {
    const { client, namespace } = context
    const open = (await context.stations())[0] as Station
    // The other checks run concurrently, so the policy gets a server of its own.
    const guarded = { ...open, server: await startServer(context, name, open.node) }
    await expectReachable(context, guarded)
    await client
      .resource(resources.networkPolicies)
      .create({ metadata: { name, namespace }, spec: { podSelector: { matchLabels: { app: name } }, policyTypes: ['Ingress'] } })
    if (!(await poll(context, enforcementMs, () => isBlocked(context, guarded), Boolean)))
      throw new Skipped(
        `the pod network does not enforce NetworkPolicies: a pod was still reachable ${scaled(enforcementMs) / 1000} s after a policy denied all ingress`,
      )
    // A network that has failed blocks connections too.
    await expectReachable(context, open)
    return 'a NetworkPolicy blocks connections to the pod that it selects, and to no other'
  },
}

async function expectReachable(context: CheckContext, station: Station): Promise<void> {
  const failed = (await tryPodsOnOneNode(context, [station])).find(hasFailed)
  if (failed) throw new Error(`cannot reach a pod that no NetworkPolicy selects, ${attemptText(failed)}`)
}
