/** Brings a cluster back with the doctor's advice alone, and proves that it works. */
import { randomUUID } from 'node:crypto'
import { poll, pollUntil } from '../../../src/base/poll.js'
import { realClock } from '../../../src/base/real-clock.js'
import { scaled } from '../../../src/base/timeout-scale.js'
import { demoImage } from '../../../src/manifests/images.js'
import { followAdvice, offersChoice } from './advice.js'
import type { Cluster } from './cluster.js'
import { webhookPath } from './faults.js'
import type { Observer } from './observer.js'
import { api } from './requests.js'
import type { State } from './state.js'
import { Violation } from './violation.js'

const waiting = { clock: realClock(), timeoutMs: 180_000, intervalMs: 1_000 }
/** The time that advice gets to work before the doctor runs again. */
const patienceMs = 8_000
const deployments = '/apis/apps/v1/namespaces/default/deployments'

/** `removed` has the nodes whose Node objects a user would have to delete, because a restore has brought them back. */
export async function converge(cluster: Cluster, observer: Observer, removed: readonly string[], signal: AbortSignal): Promise<State> {
  let adviceDueAt = 0
  let causes: string[] = []
  const attempt = async (): Promise<State> => {
    signal.throwIfAborted()
    const state = await observer.inspect()
    for (const node of state.leftovers) if (removed.includes(node)) await api(cluster, 'DELETE', `/api/v1/nodes/${node}`)
    const problems = state.problems.length > 0 ? state.problems : await writeProblems(cluster, observer)
    if (problems.length > 0 && performance.now() >= adviceDueAt) {
      const failures = await followAdvice(cluster)
      if (failures.some(offersChoice)) await keepServingCluster(cluster, await observer.inspect())
      causes = failures.map(({ cause }) => cause)
      adviceDueAt = performance.now() + scaled(patienceMs)
      if (causes.length > 0) observer.expectHandover()
    }
    return { ...state, problems }
  }
  const state = await poll({ ...waiting, callsMin: 3 }, attempt, ({ problems }) => problems.length === 0)
  if (state.problems.length === 0) return state
  throw new Violation('convergence', `${state.problems.join(', ')}. The doctor reports: ${causes.join('; ') || 'no failure'}`)
}

/** The ledger follows the cluster that serves, so this choice changes nothing in it. An earlier `unfence` step makes the other choice. */
async function keepServingCluster(cluster: Cluster, { replaced, endpoint }: State): Promise<void> {
  if (endpoint === undefined) return
  for (const node of replaced)
    await cluster.run(['quorate', 'ssh', node, '-c', cluster.name, '--', `quorate etcd rejoin --endpoints ${endpoint}`])
}

async function writeProblems(cluster: Cluster, observer: Observer): Promise<string[]> {
  if (![200, 404].includes((await api(cluster, 'DELETE', webhookPath)).status)) return ['the webhook cannot be deleted']
  if (!(await observer.acceptsWrites(2_000))) return ['writes fail']
  return (await observer.checkWrites()) ? [] : ['lists fail']
}

/** A rollout needs a controller manager, a scheduler and a kubelet that all see the current data. */
export async function checkRollout(cluster: Cluster, signal: AbortSignal): Promise<void> {
  const name = `rollout-${randomUUID().slice(0, 8)}`
  const pod = {
    containers: [{ name: 'web', image: demoImage }],
    terminationGracePeriodSeconds: 1,
    tolerations: cluster.shape.isLab ? [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }] : [],
  }
  const spec = { selector: { matchLabels: { name } }, template: { metadata: { labels: { name } }, spec: pod } }
  const isReady = await pollUntil({ ...waiting, intervalMs: 250, signal }, async () => {
    const { status, body } = await api(cluster, 'GET', `${deployments}/${name}`)
    if (status === 404) await api(cluster, 'POST', deployments, { metadata: { name }, spec })
    return /"readyReplicas":\s*1/.test(body)
  })
  if (!isReady) {
    await cluster.run(['kubectl', 'describe', 'pods,nodes', '--request-timeout=10s'])
    throw new Violation('convergence', `the Deployment ${name} did not become ready`)
  }
  await api(cluster, 'DELETE', `${deployments}/${name}`)
}
