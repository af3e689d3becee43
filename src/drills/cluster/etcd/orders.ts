/** The data that a repair of etcd must not lose: a ConfigMap in the namespace "default", named like a drill's namespace. */
import { ignoreNotFound, StatusError } from '../../../api/status.js'
import { ConnectionError } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { until } from '../../checks.js'
import type { DrillContext } from '../../drill.js'

const uidNote = 'orders'

export async function createOrders({ client, namespace: name, notes }: DrillContext): Promise<void> {
  const orders = { metadata: { name, namespace: 'default' }, data: { orders: '1041, 1042, 1043' } }
  const { metadata } = await client.resource(resources.configMaps).create(orders)
  notes.set(uidNote, metadata.uid ?? '')
}

/** Sets one key of the ConfigMap, or removes it for null. */
export async function writeOrders({ client, namespace: name }: DrillContext, key: string, value: string | null): Promise<void> {
  await client.resource(resources.configMaps).patch('default', name, { type: 'merge', body: { data: { [key]: value } } })
}

/** Returns a symptom unless the original ConfigMap exists and accepts a write. */
export async function orderSymptoms(context: DrillContext): Promise<readonly string[]> {
  const { client, namespace: name, notes, clock } = context
  try {
    const found = await ignoreNotFound(client.resource(resources.configMaps).get('default', name))
    if (!found || found.metadata.uid !== notes.get(uidNote)) return [`the original ConfigMap default/${name} is lost`]
    await writeOrders(context, 'checked', String(clock.now()))
    return []
  } catch (error) {
    if (isApiFailure(error)) return ['the API rejects writes']
    throw error
  }
}

/** Retries while the API servers reconnect to etcd. */
export async function removeOrders(context: DrillContext): Promise<void> {
  const { client, namespace: name, notes } = context
  if (notes.get(uidNote) === undefined) return
  await until(context, 'accept writes again', async () => {
    try {
      await ignoreNotFound(client.resource(resources.configMaps).delete('default', name))
      return true
    } catch (error) {
      if (isApiFailure(error)) return false
      throw error
    }
  })
}

function isApiFailure(error: unknown): boolean {
  return error instanceof StatusError || error instanceof ConnectionError
}
