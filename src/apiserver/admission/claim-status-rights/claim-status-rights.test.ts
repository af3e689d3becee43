import { expect, it } from 'vitest'
import type { KubeObject, UnknownObject } from '../../../api/object.js'
import type { UserInfo } from '../../authn/authenticator.js'
import type { AdmissionRequest } from '../admission.js'
import { claimStatusRights } from './claim-status-rights.js'

const nodeSelector = { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n1'] }] }] }
const bound = { allocation: { nodeSelector } }
const told = (driver: string) => ({ ...bound, devices: [{ driver, pool: 'p', device: 'd' }] })
const driver = (node: string): UserInfo => ({
  name: 'system:serviceaccount:ns:driver',
  groups: [],
  extra: { 'authentication.kubernetes.io/node-name': [node] },
})

/** Returns the forbidden field paths. Each entry of `granted` has the form "verb subresource name". */
async function forbidden(granted: string[], [before, now]: [object, object], more: Partial<AdmissionRequest> = {}): Promise<string[]> {
  const plugin = claimStatusRights({
    name: 'some',
    authorize: ({ verb, resource }) => ({
      verdict: granted.includes(`${verb} ${resource?.subresource} ${resource?.name}`.trim()) ? 'allow' : 'no opinion',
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
    return (error as { status: { details: { causes: { field: string }[] } } }).status.details.causes.map(({ field }) => field)
  }
}

it.each([
  ['binds whoever may', ['update binding'], [{}, bound], {}, []],
  ['binds nobody else', ['arbitrary-node:update driver a'], [{}, bound], {}, ['status.allocation']],
  ['asks for the right to patch where it is patched', ['update binding'], [{}, bound], { isPatch: true }, ['status.allocation']],
  ['lets a driver speak of its devices on its node', ['associated-node:update driver a'], [bound, told('a')], {}, []],
  ['not of those of another', ['associated-node:update driver a'], [told('b'), told('a')], {}, ['status.devices']],
  ['nor on another node', ['associated-node:update driver a'], [bound, told('a')], { user: driver('n2') }, ['status.devices']],
  ['but with a right to all', ['arbitrary-node:update driver a'], [bound, told('a')], { user: driver('n2') }, []],
  ['does not ask for what stays', [], [told('a'), told('a')], {}, []],
] as [string, string[], [object, object], Partial<AdmissionRequest>, string[]][])('%s', async (_, granted, change, more, expected) => {
  expect(await forbidden(granted, change, more)).toEqual(expected)
})
