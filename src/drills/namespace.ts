/** Creates and deletes a drill's namespace. Deleting it removes most of the objects that the drill and the user created. */
import { hasReason, ignoreNotFound } from '../api/status.js'
import { QuorateError } from '../base/errors.js'
import { sh } from '../base/shell-word.js'
import { resources } from '../client/resources.js'
import type { DrillContext } from './drill.js'
import { until } from './checks.js'

/** Creates the namespace, and waits until pods can be created in it. */
export async function createNamespace(context: DrillContext): Promise<void> {
  const { client, namespace } = context
  try {
    await client.resource(resources.namespaces).create({ metadata: { name: namespace } })
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists')) throw error
    throw new QuorateError('NamespaceTaken', `namespace ${namespace} already exists`, {
      remedy: sh`A drill does not use a namespace that it did not create. If you no longer need the namespace, delete it: kubectl delete namespace ${namespace}`,
    })
  }
  const accounts = client.resource(resources.serviceAccounts)
  await until(context, 'create the default ServiceAccount', async () => Boolean(await ignoreNotFound(accounts.get(namespace, 'default'))))
}

/** Deletes the namespace, and waits until its pods and volumes are deleted too. */
export async function removeNamespace(context: DrillContext): Promise<void> {
  const { client, namespace } = context
  const namespaces = client.resource(resources.namespaces)
  const volumes = client.resource(resources.persistentVolumes)
  await ignoreNotFound(namespaces.delete('', namespace))
  await until(context, `delete the namespace ${namespace}`, async () => !(await ignoreNotFound(namespaces.get('', namespace))))
  const { items } = await volumes.list()
  const own = items.filter(({ spec }) => spec?.claimRef?.namespace === namespace)
  for (const {
    metadata: { name = '' },
  } of own) {
    await ignoreNotFound(volumes.delete('', name))
    await until(context, `delete the PersistentVolume ${name}`, async () => !(await ignoreNotFound(volumes.get('', name))))
  }
}
