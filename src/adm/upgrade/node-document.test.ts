import { expect, it } from 'vitest'
import type { Taint } from '../../api/types/core-v1.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { nodeFiles } from '../machine/node-files.js'
import { controlPlaneTaint } from '../phases/init/cluster.js'
import { flagsText, kubeletFlagsPath } from '../service/kubelet-service.js'
import { compareNode, type DocumentedNode, type NodeDocument } from './node-document.js'
import type { PlannedNode } from './plan.js'
import { local } from './testdata/node.js'

const init = (fields: Partial<NodeDocument> = {}): NodeDocument => ({ kind: 'InitConfiguration', isControlPlane: true, ...fields })
const join = (fields: Partial<NodeDocument> = {}): NodeDocument => ({ kind: 'JoinConfiguration', isControlPlane: false, ...fields })

function nodeWith(flags: readonly string[] = [], taints?: readonly Taint[]): DocumentedNode {
  const files = nodeFiles(scratchDirectory({}))
  files.write(kubeletFlagsPath, flagsText(flags))
  const nodes = [
    { name: 'cp-2', taints: [{ key: 'other', effect: 'NoSchedule' }] },
    { name: 'cp-1', taints },
  ] as PlannedNode[]
  return { name: 'cp-1', criSocket: 'unix:///var/run/crio.sock', endpoint: local, files, nodes }
}

it.each([
  {},
  { nodeRegistration: { name: 'cp-1', criSocket: '/run/crio.sock' }, localAPIEndpoint: local },
  { nodeRegistration: { name: '', criSocket: '' }, localAPIEndpoint: { advertiseAddress: '0.0.0.0', bindPort: 0 } },
  { localAPIEndpoint: { advertiseAddress: '::' } },
])('accepts %j', (fields) => {
  expect(compareNode([init(fields)], nodeWith())).toEqual({ errors: [], keptFlags: [], patches: undefined })
})

it.each([
  [{ nodeRegistration: { name: 'new' } }, 'nodeRegistration.name cannot change from cp-1 to new'],
  [{ nodeRegistration: { criSocket: '/a/var/run/b' } }, 'nodeRegistration.criSocket cannot change from /run/crio.sock to /a/var/run/b'],
  [{ localAPIEndpoint: { advertiseAddress: '192.0.2.9' } }, 'localAPIEndpoint.advertiseAddress cannot change from 192.0.2.1 to 192.0.2.9'],
  [{ localAPIEndpoint: { bindPort: 443 } }, 'localAPIEndpoint.bindPort cannot change from 6443 to 443'],
])('rejects %j', (fields, error) => {
  expect(compareNode([init(fields)], nodeWith())?.errors).toEqual([`InitConfiguration: ${error}`])
})

it("rejects other values of the kubelet's flags, and lists the flags that the document lacks", () => {
  const derived = ['hostname-override', 'register-with-taints', 'container-runtime-endpoint', 'pod-infra-container-image']
  const node = nodeWith(['--v=2', '--node-ip=192.0.2.1', ...derived.map((name) => `--${name}=x`)])
  const compare = (value: string) => compareNode([init({ nodeRegistration: { kubeletExtraArgs: [{ name: 'v', value }] } })], node)
  expect(compare('2')).toMatchObject({ errors: [], keptFlags: ['--node-ip'] })
  expect(compare('4')?.errors).toEqual([expect.stringMatching(/--v of the kubelet cannot change from 2 to 4.*kubeadm-flags.env/)])
})

const [a, b] = [
  { key: 'a', value: '1', effect: 'NoSchedule' },
  { key: 'b', effect: 'NoExecute' },
] as const

it.each([
  ['none on an untainted node', [], undefined, undefined, undefined],
  ['none, if another program has added one', [], undefined, [a], undefined],
  ['the default', [controlPlaneTaint], undefined, [controlPlaneTaint, b], undefined],
  ['those of the registration, although they were removed', [a, b], 'a=1:NoSchedule,b:NoExecute', [], undefined],
  ['those that kubectl has set', [b], 'a=1:NoSchedule', [b], undefined],
  [
    'none on a tainted control plane node',
    [],
    undefined,
    [controlPlaneTaint, a],
    `${controlPlaneTaint.key}:NoSchedule,a=1:NoSchedule to none`,
  ],
  ['fewer than at the registration', [a], 'a=1:NoSchedule,b:NoExecute', [a, b], 'a=1:NoSchedule,b:NoExecute to a=1:NoSchedule'],
  ['one more', [a, b], undefined, [a], 'a=1:NoSchedule to a=1:NoSchedule,b:NoExecute'],
  ['a first one', [b], undefined, undefined, 'none to b:NoExecute'],
])('compares taints: %s', (_, taints, registered, present, change) => {
  const node = nodeWith(registered ? [`--register-with-taints=${registered}`] : [], present)
  const errors = change ? [expect.stringContaining(`nodeRegistration.taints cannot change from ${change} in an upgrade`)] : []
  expect(compareNode([init({ nodeRegistration: { taints } })], node)?.errors).toEqual(errors)
})

it('uses only a document that is meant for this node', () => {
  const { endpoint: _, ...worker } = nodeWith()
  const patches = { directory: '/patches' }
  expect(compareNode([join(), init({ nodeRegistration: { name: 'cp-2' } })], nodeWith())).toBeUndefined()
  expect(compareNode([init(), join({ nodeRegistration: { name: 'other' } })], worker)).toBeUndefined()
  expect(compareNode([init(), join({ patches, nodeRegistration: { taints: [] } })], { ...worker, nodes: [] })).toMatchObject({
    errors: [],
    patches: '/patches',
  })
  const other = init({ localAPIEndpoint: { bindPort: 443 } })
  expect(compareNode([other, join({ isControlPlane: true, patches })], nodeWith())).toMatchObject({ errors: [], patches: '/patches' })
})
