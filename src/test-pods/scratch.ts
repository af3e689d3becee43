/**
 * A namespace for one run of `quorate e2e` or `quorate doctor --probe`. Its name is unique, so runs do not disturb each other, and
 * nothing that existed before is changed or removed.
 */
import { hasReason } from '../api/status.js'
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Random } from '../base/random.js'
import { sh } from '../base/shell-word.js'
import { type Client, ConnectionError } from '../client/client.js'
import { resources } from '../client/resources.js'
import type { Exec } from './exec.js'
import { defaultImage, type TestNodes } from './test-nodes.js'
import { poll } from './wait.js'

/** The access to a cluster that tests with pods need. */
export interface TestAccess {
  readonly client: Client
  readonly exec: Exec
  readonly clock: Clock
  readonly random: Random
  /** Interrupts the run. The namespace is still removed. */
  readonly signal: AbortSignal
  /** Replaces the default image. */
  readonly image?: string
}

export interface Scratch extends TestAccess, TestNodes {
  readonly namespace: string
  readonly image: string
}

/** Marks a namespace that is safe to delete if a killed run has left it behind. */
export const scratchLabel = 'quorate.dev/scratch'
/** The ServiceAccount of the test pods. The default one would not exist while the controller manager is down. */
export const testAccount = 'test'

const removalMs = 90_000

/** Creates the namespace. If this succeeds, the caller must call `removeScratch`. */
export async function createScratch(access: TestAccess, nodes: TestNodes, purpose: 'e2e' | 'probe'): Promise<Scratch> {
  const { client, random, image = defaultImage(nodes.nodes) } = access
  const namespace = `quorate-${purpose}-${random.suffix(8)}`
  const scratch = { ...access, ...nodes, namespace, image }
  const labels = { [scratchLabel]: purpose, 'pod-security.kubernetes.io/enforce': 'restricted' }
  let isCreated = false
  try {
    await client.resource(resources.namespaces).create({ metadata: { name: namespace, labels } })
    isCreated = true
    const account = { metadata: { name: testAccount, namespace }, automountServiceAccountToken: false }
    await client.resource(resources.serviceAccounts).create(account)
    return scratch
  } catch (error) {
    // Without a response, the namespace may exist.
    const remains = isCreated || error instanceof ConnectionError ? await removeScratch(scratch) : undefined
    throw remains ? new Error(`${messageOf(error)}. Also, ${remains}`, { cause: error }) : error
  }
}

/** Deletes the namespace and waits until it no longer exists. If it remains, returns a message for the user. */
export async function removeScratch({ client, clock, namespace }: Scratch): Promise<string | undefined> {
  const namespaces = client.resource(resources.namespaces)
  let isDeleted = false
  const problem = async (): Promise<string | undefined> => {
    try {
      if (!isDeleted) {
        await namespaces.delete('', namespace)
        isDeleted = true
        // This stops the pods sooner than the namespace controller does, and also while that controller is down.
        await client.resource(resources.pods).deleteCollection({ namespace })
      }
      await namespaces.get('', namespace)
      return 'it is still terminating'
    } catch (error) {
      if (hasReason(error, 'NotFound')) return undefined
      if (!isDeleted && hasReason(error, 'Forbidden')) throw error
      // Kubernetes responds with a conflict if the namespace is terminating already.
      isDeleted ||= hasReason(error, 'Conflict')
      return messageOf(error)
    }
  }
  const why = await poll({ clock }, removalMs, problem, (each) => each === undefined).catch(messageOf)
  return why && `namespace ${namespace} was not removed: ${why}. ${sh`To delete it, run: kubectl delete namespace ${namespace}`}`
}
