import { expect, it } from 'vitest'
import type { KubeObject, UnknownObject } from '../../../api/object.js'
import type { UserInfo } from '../../authn/authenticator.js'
import type { AdmissionRequest } from '../admission.js'
import { claimStatusAuthorization } from './claim-status-authorization.js'

const nodeSelector = { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n1'] }] }] }
const bound = { allocation: { nodeSelector } }
const withDeviceStatus = (driver: string) => ({ ...bound, devices: [{ driver, pool: 'p', device: 'd' }] })
const driver = (node: string): UserInfo => ({
  name: 'system:serviceaccount:ns:driver',
  groups: [],
  extra: { 'authentication.kubernetes.io/node-name': [node] },
})

/** Returns the causes of the rejection. Each entry of `granted` has the form "verb subresource name". */
async function causes(granted: string[], [before, now]: [object, object], more: Partial<AdmissionRequest> = {}) {
  const plugin = claimStatusAuthorization({
    name: 'some',
    authorize: ({ verb, resource }) => ({
      outcome: granted.includes(`${verb} ${resource?.subresource} ${resource?.name}`.trim()) ? 'allow' : 'no opinion',
      reason: '',
    }),
  })
  const claim = (status: object) => ({ metadata: { name: 'c' }, status }) as KubeObject as UnknownObject
  const request = {
    kind: { kind: 'ResourceClaim' },
    user: driver('n1'),
    namespace: 'ns',
    object: claim(now),
    oldObject: claim(before),
    ...more,
  }
  try {
    await plugin.validate?.(request as AdmissionRequest)
    return []
  } catch (error) {
    return (error as { status: { details: { causes: { field: string; message: string }[] } } }).status.details.causes
  }
}

it.each([
  ['binds whoever may', ['update binding'], [{}, bound], {}, []],
  ['binds nobody else', ['arbitrary-node:update driver a'], [{}, bound], {}, ['status.allocation']],
  ['asks for the right to patch where it is patched', ['update binding'], [{}, bound], { isPatch: true }, ['status.allocation']],
  ['lets a driver speak of its devices on its node', ['associated-node:update driver a'], [bound, withDeviceStatus('a')], {}, []],
  ['not of those of another', ['associated-node:update driver a'], [withDeviceStatus('b'), withDeviceStatus('a')], {}, ['status.devices']],
  ['nor on another node', ['associated-node:update driver a'], [bound, withDeviceStatus('a')], { user: driver('n2') }, ['status.devices']],
  ['but with a right to all', ['arbitrary-node:update driver a'], [bound, withDeviceStatus('a')], { user: driver('n2') }, []],
  ['does not ask for what stays', [], [withDeviceStatus('a'), withDeviceStatus('a')], {}, []],
] as [string, string[], [object, object], Partial<AdmissionRequest>, string[]][])('%s', async (_, granted, change, more, expected) => {
  expect((await causes(granted, change, more)).map(({ field }) => field)).toEqual(expected)
})

it('names the user and the driver in the denial, as Kubernetes does', async () => {
  const [cause] = await causes([], [bound, withDeviceStatus('a')])
  expect(cause?.message).toContain(
    'resourceclaims.resource.k8s.io "a" is forbidden: User "system:serviceaccount:ns:driver" cannot associated-node:update',
  )
})
