/** Installs and removes the Gateway API and the GatewayClass that the tasks name. It leaves the user's own installation alone. */
import { isConditionTrue } from '../../../api/conditions.js'
import { ignoreNotFound } from '../../../api/status.js'
import { resources } from '../../../client/resources.js'
import { until } from '../../checks.js'
import type { DrillContext } from '../../drill.js'
import { lookUpGlobal } from '../../lookup.js'
import { ownLabel, startUsing, stopUsing } from '../../shared-objects.js'
import { crdNameOf, crdOf } from './crds.js'
import { gatewayObject, type Kind, plurals, resourceOf } from './objects.js'

const userLabel = 'quorate.dev/gateway-api'
const shopClass = {
  ...gatewayObject('GatewayClass', 'shop', { controllerName: 'shop.example.com/gateway' }),
  metadata: { name: 'shop', labels: { [ownLabel]: 'true' } },
}

const readCrd = (context: DrillContext, kind: Kind) => lookUpGlobal(context, resources.customResourceDefinitions, crdNameOf(kind))

/** Creates the CRDs and the class that the cluster lacks. */
export async function installGatewayApi(context: DrillContext): Promise<void> {
  const { client } = context
  await startUsing(context, userLabel)
  for (const kind of Object.keys(plurals) as Kind[]) {
    if (!(await readCrd(context, kind))) await client.resource(resources.customResourceDefinitions).create(crdOf(kind))
    await until(context, `establish the CRD ${crdNameOf(kind)}`, async () => {
      const found = await readCrd(context, kind)
      return found !== undefined && isConditionTrue(found, 'Established')
    })
  }
  const classes = client.resource(resourceOf('GatewayClass'))
  // An API server can learn of an established CRD a moment later.
  await until(context, 'serve GatewayClasses', async () =>
    Boolean((await ignoreNotFound(classes.get('', 'shop'))) ?? (await ignoreNotFound(classes.create(shopClass)))),
  )
}

/** Removes the objects that `installGatewayApi` created, unless another task of an exam needs them. */
export async function removeGatewayApi(context: DrillContext): Promise<void> {
  const { client } = context
  if (!(await stopUsing(context, userLabel))) return
  await ignoreNotFound(client.resource(resourceOf('GatewayClass')).deleteCollection({ labelSelector: ownLabel }))
  const definitions = client.resource(resources.customResourceDefinitions)
  await definitions.deleteCollection({ labelSelector: ownLabel })
  await until(context, 'delete the Gateway API CRDs', async () => (await definitions.list({ labelSelector: ownLabel })).items.length === 0)
}

/** Returns whether a CRD accepts any object, as those of an earlier release do. Its objects then lack validation and defaults. */
export async function lacksSchema(context: DrillContext): Promise<boolean> {
  const found = await Promise.all([readCrd(context, 'Gateway'), readCrd(context, 'HTTPRoute')])
  return found.some((each) => each?.spec.versions.some(({ schema }) => !schema?.openAPIV3Schema?.properties))
}
