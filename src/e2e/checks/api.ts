import { hasReason } from '../../api/status.js'
import { resources } from '../../client/resources.js'
import { withTimeLimit } from '../../test-pods/wait.js'
import type { E2eCheck } from '../check.js'

const watchMs = 20_000

export const objects: E2eCheck = {
  id: 'objects',
  area: 'api',
  async run(context) {
    const { client, namespace } = context
    const configMaps = client.resource(resources.configMaps)
    const name = 'object'
    const created = await configMaps.create({ metadata: { name, namespace }, data: { step: 'created' } })
    await configMaps.update({ ...created, data: { step: 'updated' } })
    const stale = await configMaps.update({ ...created, data: { step: 'stale' } }).catch((error: unknown) => error)
    if (!hasReason(stale, 'Conflict'))
      throw stale instanceof Error ? stale : new Error('an update with an old resourceVersion was accepted')
    const { data } = await configMaps.get(namespace, name)
    if (data?.step !== 'updated') throw new Error(`a read after an update returned ${JSON.stringify(data)}`)
    await configMaps.delete(namespace, name)
    const events = await withTimeLimit(context, watchMs, async (signal) => {
      const types: string[] = []
      const options = { namespace, fieldSelector: `metadata.name=${name}`, resourceVersion: created.metadata.resourceVersion, signal }
      for await (const { type } of configMaps.watch(options)) {
        types.push(type)
        if (type === 'DELETED') break
      }
      return types.join(', ')
    })
    if (events !== 'MODIFIED, DELETED') throw new Error(`a watch reported [${events}] for an update and a deletion`)
    return 'a ConfigMap was created, updated, read, deleted and watched'
  },
}
