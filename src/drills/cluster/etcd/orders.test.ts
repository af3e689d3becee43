import { afterAll, beforeAll, expect, it } from 'vitest'
import { ConnectionError } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { type Rehearsal, startRehearsal } from '../../testdata/rehearse.js'
import { blackout } from './blackout.js'
import { createOrders, orderSymptoms, removeOrders, writeOrders } from './orders.js'

let rehearsal: Rehearsal
beforeAll(async () => {
  rehearsal = await startRehearsal()
})
afterAll(() => rehearsal.stop())

function setUp(name: string) {
  const context = { ...rehearsal.contextOf(blackout), namespace: name }
  return { context, configMaps: context.client.resource(resources.configMaps) }
}

it.each([
  { name: 'kept', change: () => undefined, isLost: false },
  { name: 'deleted', change: removeOrders, isLost: true },
  { name: 'emptied', change: (context) => writeOrders(context, 'orders', null), isLost: true },
  { name: 'forged', change: (context) => removeOrders(context).then(() => createOrders(setUp('forged').context)), isLost: true },
])('counts $name orders as lost: $isLost', async ({ name, change, isLost }) => {
  const { context } = setUp(name)
  await createOrders(context)
  await change(context)
  expect(await orderSymptoms(context)).toEqual(isLost ? [expect.stringContaining('is lost')] : [])
})

it("keeps a user's ConfigMap of the same name", async () => {
  const { context, configMaps } = setUp('taken')
  const own = await configMaps.create({ metadata: { name: 'taken', namespace: 'default' } })
  await expect(createOrders(context)).rejects.toMatchObject({ code: 'DrillUnfit' })
  await removeOrders(context)
  expect(await configMaps.get('default', 'taken')).toEqual(own)
})

it('continues after the response to its write was lost', async () => {
  const { context, configMaps } = setUp('unanswered')
  const lossy = {
    get: (namespace, name) => configMaps.get(namespace, name),
    create: (object) => configMaps.create(object).then(() => Promise.reject(new ConnectionError('the connection was closed'))),
  }
  await rehearsal.during(createOrders({ ...context, client: { resource: () => lossy } }))
  expect(await orderSymptoms(context)).toEqual([])
})
