/** The data that a repair of etcd must not lose: a ConfigMap in the namespace "default", named like a drill's namespace. */
import { ignoreNotFound, StatusError } from '../../../api/status.js'
import { QuorateError } from '../../../base/errors.js'
import { ConnectionError } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { until } from '../../checks.js'
import type { DrillContext } from '../../drill.js'

const uidNote = 'orders'
const orders = '1041, 1042, 1043'

export function createOrders(context: DrillContext): Promise<void> {
  const { client, namespace: name, notes } = context
  const configMaps = client.resource(resources.configMaps)
  return untilWritten(context, async () => {
    const { metadata, data } =
      (await ignoreNotFound(configMaps.get('default', name))) ??
      (await configMaps.create({ metadata: { name, namespace: 'default' }, data: { orders } }))
    if (data?.orders !== orders)
      throw new QuorateError('DrillUnfit', `the drill needs the name of your ConfigMap default/${name}`, { remedy: 'Use another cluster.' })
    notes.set(uidNote, metadata.uid ?? '')
  })
}

/** Sets one key of the ConfigMap, or removes it for null. */
export function writeOrders(context: DrillContext, key: string, value: string | null): Promise<void> {
  return untilWritten(context, () => patchOrders(context, key, value))
}

async function patchOrders({ client, namespace: name }: DrillContext, key: string, value: string | null): Promise<void> {
  await client.resource(resources.configMaps).patch('default', name, { type: 'merge', body: { data: { [key]: value } } })
}

/** Returns a symptom unless the original ConfigMap exists and accepts a write. */
export async function orderSymptoms(context: DrillContext): Promise<readonly string[]> {
  const { client, namespace: name, notes, clock } = context
  try {
    const found = await ignoreNotFound(client.resource(resources.configMaps).get('default', name))
    if (found?.data?.orders !== orders || found.metadata.uid !== notes.get(uidNote))
      return [`the original data of ConfigMap default/${name} is lost`]
    await patchOrders(context, 'checked', String(clock.now()))
    return []
  } catch (error) {
    if (isApiFailure(error)) return ['the API rejects writes']
    throw error
  }
}

export async function removeOrders(context: DrillContext): Promise<void> {
  const { client, namespace: name, notes } = context
  if (notes.get(uidNote) === undefined) return
  await untilWritten(context, () => ignoreNotFound(client.resource(resources.configMaps).delete('default', name)))
}

/** Repeats a write that is safe to repeat, because requests fail while etcd restarts or elects a leader. */
function untilWritten(context: DrillContext, write: () => Promise<unknown>): Promise<void> {
  return until(context, 'accept a write', async () => {
    try {
      await write()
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
