import { expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { LocalApiServices, type LocalApiServicesDeps } from './local-api-services.js'

it('writes an APIService again after a failure', async () => {
  const widgets = { group: 'example.com', version: 'v1' }
  const create = vi.fn().mockRejectedValueOnce(new Error('no leader')).mockResolvedValue({})
  const deps = {
    access: { lister: () => new Map(), client: { resource: () => ({ create }) } },
    resources: { infos: () => [{ ...widgets, typeId: 'custom' }] },
    clock: { sleep: async () => undefined },
    logger: silentLogger,
  }
  new LocalApiServices(deps as unknown as LocalApiServicesDeps).update(widgets)
  await vi.waitFor(() => expect(create).toHaveBeenCalledTimes(2))
  expect(create.mock.lastCall).toMatchObject([{ metadata: { name: 'v1.example.com' } }])
})
