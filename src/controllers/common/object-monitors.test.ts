/** Tests how the controllers that watch every resource follow the lifecycle of a CRD. */
import { expect, it, onTestFinished, vi } from 'vitest'
import type { ResourceQuota } from '../../api/types/core-v1.js'
import { type Logger, silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { widget, widgetDefinition, widgets, widgetsName } from '../../client/testdata/widgets.js'
import { garbageCollector } from '../garbage-collector/garbage-collector.js'
import { resourceQuotaController } from '../resourcequota/resourcequota.js'
import { runTestControllers } from '../testdata/run.js'
import { ObjectMonitors } from './object-monitors.js'

const count = `count/${widgetsName}`

async function setUp({ watchesHang = false } = {}) {
  const [clock, monitors, warn, onWatch] = [new VirtualClock(), new ObjectMonitors(), vi.fn(), vi.fn()]
  const logger: Logger = { ...silentLogger, warn, child: () => logger }
  const running = await runTestControllers({
    clock,
    logger,
    controllers: [garbageCollector(monitors), resourceQuotaController({ syncPeriodMs: 300_000, monitors })],
    async prepare(client) {
      await client.resource(resources.customResourceDefinitions).create(widgetDefinition)
      await vi.waitFor(() => client.resource(widgets).create(widget), { timeout: 10_000 })
      await client.resource(resources.resourceQuotas).create({ metadata: widget.metadata, spec: { hard: { [count]: '5', pods: '1' } } })
    },
    through: (server) => ({
      ...server,
      stream(request) {
        if (!request.path.includes('/widgets')) return server.stream(request)
        onWatch()
        return watchesHang ? new Promise(() => undefined) : server.stream(request)
      },
    }),
  })
  onTestFinished(() => running.stop())
  /** Returns the quota's usage after the controllers have had time to react. */
  const used = async () => {
    await running.settled()
    await clock.advance(3_000)
    await running.settled()
    return (await running.get<ResourceQuota>(resources.resourceQuotas, 'default', 'a')).status?.used
  }
  await used()
  const { client } = running
  return { client, clock, warn, onWatch, used, definitions: client.resource(resources.customResourceDefinitions) }
}

it('stops watching a deleted CRD without warnings, and counts it again when it returns', async () => {
  const { client, clock, definitions, warn, onWatch, used } = await setUp()
  await definitions.delete('', widgetsName)
  await used()
  onWatch.mockClear()
  await clock.advance(20_000)
  expect(onWatch).not.toHaveBeenCalled()
  expect(warn).not.toHaveBeenCalled()
  await definitions.create(widgetDefinition)
  await vi.waitFor(() => client.resource(widgets).create(widget), { timeout: 10_000 })
  expect(await used()).toEqual({ [count]: '1', pods: '0' })
  await client.resource(widgets).delete('default', 'a')
  expect(await used()).toEqual({ [count]: '0', pods: '0' })
})

it('counts through another version when the watched one is no longer served', async () => {
  const { client, definitions, used } = await setUp()
  await definitions.patch('', widgetsName, { type: 'json', body: [{ op: 'replace', path: '/spec/versions/0/served', value: false }] })
  expect(await used()).toMatchObject({ [count]: '1' })
  await client.resource({ ...widgets, version: 'v1beta1' }).delete('default', 'a')
  expect(await used()).toMatchObject({ [count]: '0' })
})

it('does not wait for the first sync of a CRD that has been deleted', async () => {
  const { client, definitions, used } = await setUp({ watchesHang: true })
  const secrets = client.resource(resources.secrets)
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'absent', uid: 'u' }]
  await secrets.create({ metadata: { ...widget.metadata, ownerReferences } })
  await definitions.delete('', widgetsName)
  expect(await used()).toEqual({ pods: '0' })
  expect((await secrets.list()).items).toEqual([])
})
