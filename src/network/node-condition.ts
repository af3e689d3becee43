/** Sets the Node's NetworkUnavailable condition to False once its network is up. */
import { findCondition } from '../api/conditions.js'
import type { Node } from '../api/types/core-v1.js'
import { timestamp, type Clock } from '../base/clock.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'

const type = 'NetworkUnavailable'
/** Upstream's route controller uses the same reason for cloud routes. */
const reason = 'RouteCreated'
const message = 'The Quorate pod network created the routes for this node'

/** Patches the Node only if the condition is not already set. */
export async function setNetworkAvailable(client: Client, clock: Clock, name: string): Promise<void> {
  const nodes = client.resource<Node>(resources.nodes)
  const now = findCondition(await nodes.get('', name), type)
  if (now?.status === 'False' && now.reason === reason) return
  const time = timestamp(clock.now())
  const lastTransitionTime = now?.status === 'False' ? now.lastTransitionTime : time
  const conditions = [{ type, status: 'False', reason, message, lastTransitionTime, lastHeartbeatTime: time }]
  await nodes.patch('', name, { type: 'strategic', body: { status: { conditions } } }, { subresource: 'status' })
}
