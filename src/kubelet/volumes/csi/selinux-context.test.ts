import { expect, it } from 'vitest'
import type { Container, PodSecurityContext, SELinuxOptions } from '../../../api/types/core-v1.js'
import { mountContext } from './selinux-context.js'

const container = (seLinuxOptions?: SELinuxOptions, volume = 'data'): Container => ({
  name: 'main',
  volumeMounts: ['other', volume].map((name) => ({ name, mountPath: `/${name}` })),
  ...(seLinuxOptions ? { securityContext: { seLinuxOptions } } : {}),
})
const contextOf = (securityContext: PodSecurityContext | undefined, ...containers: Container[]): string =>
  mountContext({ metadata: {}, spec: { containers, ...(securityContext ? { securityContext } : {}) } }, 'data')
const level = { level: 's0:c1,c2' }
const expected = 'system_u:object_r:container_file_t:s0:c1,c2'

it("takes the container's label, or else the pod's", () => {
  expect(contextOf({ seLinuxOptions: level }, container(), container(level))).toBe(expected)
  expect(contextOf({ seLinuxOptions: { level: 's0' } }, container({ ...level, user: 'user_u' }))).toBe(
    expected.replace('system_u', 'user_u'),
  )
})

it('ignores containers without the volume or without a label', () => {
  expect(contextOf(undefined, container(level), container(), container({ level: 's0' }, 'logs'), { name: 'bare' })).toBe(expected)
})

it('leaves the volume to the runtime without a level, or with the policy Recursive', () => {
  expect(contextOf({}, container())).toBe('')
  expect(contextOf({}, container({ type: 'spc_t' }))).toBe('')
  expect(contextOf({ seLinuxChangePolicy: 'Recursive' }, container(level))).toBe('')
})

it('rejects containers with different labels', () => {
  expect(() => contextOf({}, container(level), container({ level: 's0' }))).toThrow(`multiple SELinux labels: ${expected}, system_u`)
})

it('rejects a label that would end the mount option', () => {
  expect(() => contextOf({}, container({ level: 's0",suid' }))).toThrow('is not a valid SELinux label')
})
