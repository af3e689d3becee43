import { expect, it, onTestFinished } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'

it('keeps allocations after a restart with another Service CIDR and a bitmap that has lost a node port', async () => {
  const clock = new VirtualClock()
  const store = openMemoryStore({ clock })
  const create = ({ client }: TestApiServer, name: string, clusterIP: string, nodePort: number) =>
    client
      .resource(resources.services)
      .create({ metadata: { namespace: 'default', name }, spec: { type: 'NodePort', clusterIP, ports: [{ port: 80, nodePort }] } })
  const before = await testApiServer(clock, { store })
  await create(before, 'a', '10.96.0.50', 30080)
  await before.stop()
  const key = '/registry/ranges/servicenodeports'
  const value = Buffer.from(JSON.stringify({ range: '30000-30007', data: 'Ag==' }))
  await store.commit({ key, expect: (await store.get(key))?.revision ?? 'absent', value })

  const after = await testApiServer(clock, { store, allocation: { serviceCidrs: ['10.64.0.0/10'] } })
  onTestFinished(() => after.stop())
  await expect(create(after, 'b', '10.96.0.50', 30081)).rejects.toThrow('IP is already allocated')
  for (const port of [30001, 30080]) await expect(create(after, 'b', '10.64.0.50', port)).rejects.toThrow('port is already allocated')
  await create(after, 'b', '10.64.0.50', 30081)
})
