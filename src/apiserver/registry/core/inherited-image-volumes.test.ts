import { describe, expect, it } from 'vitest'
import type { UnknownObject } from '../../../api/object.js'
import { resources } from '../../../client/resources.js'
import { FakeAccess } from '../../testdata/fake-access.js'
import { buildStrategies } from '../strategies.js'
import type { StrategyContext } from '../strategy.js'

const specWith = (reference?: string) => ({ template: { spec: { volumes: [{ name: 'v', image: { reference } }] } } })

describe.each([
  ['apps/replicasets', 'Deployment', resources.deployments, specWith],
  ['batch/jobs', 'CronJob', resources.cronJobs, (reference?: string) => ({ jobTemplate: { spec: specWith(reference) } })],
])('an image volume without a reference in %s', (key, kind, owners, ownerSpec) => {
  const access = new FakeAccess()
  const owner = (name: string, spec: object): UnknownObject => ({ metadata: { name, namespace: 'ns', uid: name }, spec })
  access.add(owners, owner('earlier', ownerSpec()), owner('valid', ownerSpec('r')))
  const strategy = buildStrategies({ client: () => access.client }).get(key)
  const child = (name: string, uid = name, reference?: string): UnknownObject => ({
    metadata: { name: 'a', namespace: 'ns', ownerReferences: [{ apiVersion: 'v1', kind, name, uid, controller: true }] },
    spec: specWith(reference),
  })
  const write = async (object: UnknownObject, old?: UnknownObject) => strategy?.beforeWrite?.(object, old, {} as StrategyContext)

  it('is accepted from a stored controller that has one, and in an update', async () => {
    await expect(write(child('earlier'))).resolves.toBeUndefined()
    await expect(write(child('missing'), child('missing'))).resolves.toBeUndefined()
    await expect(write(child('missing', 'missing', 'r'))).resolves.toBeUndefined()
  })

  it('is rejected with any other controller', async () => {
    for (const object of [child('valid'), child('missing'), child('earlier', 'another-uid')])
      await expect(write(object)).rejects.toThrow('spec.template.spec.volumes[0].image.reference: Required')
  })
})
