import { expect, it } from 'vitest'
import { checkNeeds } from './needs.js'

it.each([
  ['ownWorkloads', { driver: 'docker' }, "--driver conflicts with --from, because a copy never runs the source's containers"],
  ['ownWorkloads', { runtime: 'cri' }, '--runtime cri conflicts with --from'],
  ['ownTopology', { ipFamily: 'ipv4' }, '--ip-family conflicts with --from, because the source determines'],
  ['anyControlPlane', { etcd: 'external' }, "--etcd external conflicts with --from, because a copy needs Quorate's own store"],
  ['anyControlPlane', { distribution: 'upstream' }, '--distribution upstream conflicts with --from'],
  ['newNodes', { zones: ['a'] }, '--zones conflicts with --from, because the copied nodes keep their own zones'],
  ['noDriver', { runtime: 'sim' }, '--driver conflicts with --runtime sim'],
  ['engine', { allowKernelModules: true }, '--allow-kernel-modules works only with nodes that are containers'],
  ['noEngine', { hostRoot: '/root', driver: 'podman' }, '--host-root does not work with --driver podman'],
  ['lab', { init: false }, '--no-init works only in a lab'],
  ['simulatedPods', { permissive: true }, '--permissive has no effect in a lab'],
  ['faultRules', { faults: true }, '--faults is not available in a lab'],
  ['ipv6', { ipFamily: 'dual' }, '--ip-family dual is not available with --runtime process'],
  ['imagePulls', { registry: 'localhost:5001' }, '--registry needs nodes that pull images'],
  ['noConfigFile', { workers: 0 }, '--workers conflicts with --config'],
  ['init', { podNetwork: false }, '--no-pod-network has no effect if you run init and join yourself'],
  ['preparedHosts', { registryMirror: [] }, '--registry-mirror has no effect on hosts that you prepare yourself'],
  ['ownApiServer', { controlPlane: 'compact' }, "--control-plane compact needs Quorate's own API server"],
  ['ownComponents', { hostRoot: '/root' }, '--host-root cannot be used with --distribution upstream'],
  ['noInit', { hostRoot: '/root' }, '--host-root needs --no-init'],
])('without %s, it rejects %j', (need, values, message) => {
  expect(() => checkNeeds(values, { [need]: false })).toThrow(message)
  expect(() => checkNeeds(values, { [need]: true })).not.toThrow()
})

it.each([
  ['lab', { init: true, podNetwork: true, offline: false }],
  ['ipv6', { ipFamily: 'ipv4' }],
  ['ownApiServer', { controlPlane: 'services', etcd: 'stacked' }],
  ['ownWorkloads', { runtime: 'sim' }],
  ['anyControlPlane', { etcd: 'embedded', distribution: 'quorate' }],
  ['noDriver', { runtime: 'hosts' }],
])('without %s, it accepts %j', (need, values) => {
  expect(() => checkNeeds(values, { [need]: false })).not.toThrow()
})

it('checks the needs in the order of the given object', () => {
  expect(() => checkNeeds({ permissive: true, faults: true }, { faultRules: false, simulatedPods: false })).toThrow(/^--faults/)
})
