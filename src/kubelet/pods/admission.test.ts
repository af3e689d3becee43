import { expect, test } from 'vitest'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { appArmorFailure, supplementalGroupsFailure, admissionFailure } from './admission.js'
import { NodeUsage, shareOf } from './node-usage.js'
import { sysctlFailure } from './sysctls.js'

const node: Node = {
  metadata: { name: 'n', labels: { zone: 'a', cores: '8' } },
  spec: { taints: [{ key: 'gone', effect: 'NoExecute' }] },
  status: { allocatable: { cpu: '1', memory: '1Gi', pods: '3' } },
}
const podOf = (spec: Partial<Pod['spec']> = {}): Pod => ({
  metadata: { name: 'p', uid: 'u' },
  spec: { containers: [{ name: 'a', image: 'a' }], tolerations: [{ operator: 'Exists' }], ...spec },
})
const rejectionReason = (pod: Pod, usage = new NodeUsage(), isStatic = false) =>
  admissionFailure({ pod, node, usage, share: shareOf(pod), isStatic })?.reason
const asking = (requests: Record<string, string>) => podOf({ containers: [{ name: 'a', image: 'a', resources: { requests } }] })

test('requests must fit the node, and unknown resources are ignored', () => {
  const usage = new NodeUsage()
  usage.add('first', shareOf(asking({ cpu: '600m' })))
  expect(rejectionReason(asking({ cpu: '400m' }), usage)).toBeUndefined()
  expect(rejectionReason(asking({ cpu: '401m' }), usage)).toBe('OutOfcpu')
  expect(rejectionReason(asking({ memory: '2Gi' }), usage)).toBe('OutOfmemory')
  expect(rejectionReason(asking({ 'example.com/gpu': '1' }), usage)).toBeUndefined()
  usage.delete('first')
  expect(rejectionReason(asking({ cpu: '1' }), usage)).toBeUndefined()
  for (const uid of ['1', '2', '3']) usage.add(uid, shareOf(podOf()))
  expect(rejectionReason(podOf(), usage)).toBe('OutOfpods')
})

test('extended resources from a ResourceClaim do not count against the node (KEP-5004)', () => {
  const gpu = 'example.com/gpu'
  const without = { ...node, status: { allocatable: { ...node.status?.allocatable, [gpu]: '0' } } }
  const wanting = asking({ [gpu]: '1' })
  const requestMappings = [{ containerName: 'a', resourceName: gpu, requestName: 'r' }]
  const having = { ...wanting, status: { extendedResourceClaimStatus: { resourceClaimName: 'c', requestMappings } } }
  const reasonFor = (pod: Pod) =>
    admissionFailure({ pod, node: without, usage: new NodeUsage(), share: shareOf(pod), isStatic: false })?.reason
  expect([reasonFor(wanting), reasonFor(having)]).toEqual([`OutOf${gpu}`, undefined])
})

test('a pod whose selector or affinity does not match is rejected with NodeAffinity', () => {
  expect(rejectionReason(podOf({ nodeSelector: { zone: 'b' } }))).toBe('NodeAffinity')
  const requires = (operator: 'Gt' | 'NotIn' | 'Exists', key: string, values: string[]) =>
    podOf({
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator, values }] }] },
        },
      },
    })
  expect(rejectionReason(requires('Gt', 'cores', ['4']))).toBeUndefined()
  expect(rejectionReason(requires('Gt', 'cores', ['8']))).toBe('NodeAffinity')
  expect(rejectionReason(requires('NotIn', 'missing', ['x']))).toBeUndefined()
  expect(rejectionReason(requires('Exists', 'missing', []))).toBe('NodeAffinity')
})

test('host ports are exclusive, and 0.0.0.0 conflicts with every address', () => {
  const on = (hostPort: number, hostIP?: string) =>
    podOf({ containers: [{ name: 'a', image: 'a', ports: [{ containerPort: 80, hostPort, ...(hostIP ? { hostIP } : {}) }] }] })
  const usage = new NodeUsage()
  usage.add('first', shareOf(on(80, '127.0.0.1')))
  expect(rejectionReason(on(80), usage)).toBe('NodePorts')
  expect(rejectionReason(on(80, '127.0.0.2'), usage)).toBeUndefined()
  expect(rejectionReason(on(81), usage)).toBeUndefined()
})

test('an untolerated NoExecute taint rejects all but static pods', () => {
  expect(rejectionReason(podOf({ tolerations: [] }))).toBe('TaintToleration')
  expect(rejectionReason(podOf({ tolerations: [] }), new NodeUsage(), true)).toBeUndefined()
})

test('supplementalGroupsPolicy Strict requires runtime support (KEP-3619)', () => {
  const strict = podOf({ securityContext: { supplementalGroupsPolicy: 'Strict' } })
  expect(supplementalGroupsFailure(strict, {})?.reason).toBe('SupplementalGroupsPolicyNotSupported')
  expect(supplementalGroupsFailure(strict, { features: { supplementalGroupsPolicy: true } })).toBeUndefined()
  expect(supplementalGroupsFailure(podOf(), {})).toBeUndefined()
})

test('an AppArmor profile is rejected on a node without AppArmor', () => {
  const confined = podOf({ securityContext: { appArmorProfile: { type: 'RuntimeDefault' } } })
  expect(appArmorFailure(confined, true)).toBeUndefined()
  expect(appArmorFailure(podOf({ securityContext: { appArmorProfile: { type: 'Unconfined' } } }), false)).toBeUndefined()
  expect(appArmorFailure(confined, false)?.message).toBe('Cannot enforce AppArmor: AppArmor is not enabled on the host')
})

test.each([
  ['net.ipv4.tcp_syncookies', {}, undefined],
  ['net/ipv4/tcp_syncookies', {}, undefined],
  ['net.core.somaxconn', {}, '"net.core.somaxconn" not allowlisted'],
  ['kernel.msgmax', {}, undefined],
  ['kernel.msgmax', { hostIPC: true }, '"kernel.msgmax" not allowed with host IPC enabled'],
  ['net.ipv4.tcp_syncookies', { hostNetwork: true }, '"net.ipv4.tcp_syncookies" not allowed with host Net enabled'],
])('a sysctl must be allowed and must not affect a host namespace: %s %o', (name, spec, error) => {
  const pod = podOf({ ...spec, securityContext: { sysctls: [{ name, value: '1' }] } })
  expect(sysctlFailure(pod, ['kernel.msg*'])?.message).toBe(error && `forbidden sysctl: ${error}`)
})
