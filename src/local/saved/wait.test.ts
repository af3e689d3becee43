import { describe, expect, it } from 'vitest'
import { isAbandoned } from './leases.js'
import { movedAddress, withNewRange } from './load-balancers.js'
import { factsOf, formerlyReady, outdatedServices, unreadyWorkloads } from './workloads.js'

function pod(name: string, owner?: object, labels = {}) {
  const metadata = { name, uid: name, namespace: 'app', labels, ownerReferences: owner ? [{ controller: true, ...owner }] : [] }
  return factsOf({ metadata, status: { podIPs: [{ ip: '10.244.0.9' }] } })
}

const web = (name: string, hash = 'abc') => pod(name, { kind: 'ReplicaSet', name: `web-${hash}` }, { 'pod-template-hash': hash })

describe('workloads', () => {
  it('are the owners of pods, or pods without one', () => {
    const pods = [web('a'), pod('db-0', { kind: 'StatefulSet', name: 'db' }), pod('etcd-cp-1', { kind: 'Node', name: 'cp-1' }), pod('bare')]
    expect(pods.map(({ workload }) => workload)).toEqual(['Deployment app/web', 'StatefulSet app/db', 'Pod app/etcd-cp-1', 'Pod app/bare'])
  })

  const [a, b, c] = [web('a'), web('b'), web('c', 'new')]

  it.each([
    ['as many ready pods as were saved, also of another revision', [a, b, c], [a, c], true],
    ['fewer ready pods', [a, b], [a], false],
    ['one pod after it was scaled down', [a], [a], true],
    ['no pod', [], [], false],
  ])('with %s', (_, pods, ready, isReady) => {
    expect(unreadyWorkloads({ 'Deployment app/web': 2 }, pods, ready).length === 0).toBe(isReady)
  })
})

it.each([
  [{ addresses: ['10.244.0.9'], conditions: { ready: true } }, []],
  [{ addresses: ['10.244.0.4'], conditions: { ready: true } }, [{ name: 'Service app/web' }]],
  [{ addresses: ['10.244.0.9'], conditions: { ready: false } }, [{ name: 'Service app/web' }]],
  [{ addresses: ['10.244.0.4'], conditions: { ready: false }, targetRef: { uid: 'not ready' } }, []],
])('finds a Service that does not lead to a ready pod: %j', (endpoint, outdated) => {
  const metadata = { namespace: 'app', labels: { 'kubernetes.io/service-name': 'web' } }
  expect(outdatedServices([{ metadata, endpoints: [{ targetRef: { uid: 'a' }, ...endpoint }] }], [web('a')])).toEqual(outdated)
})

it.each([
  ['app', {}, true],
  ['app', { renewTime: '2027-01-01T00:00:11.000000Z' }, false],
  ['app', { leaseDurationSeconds: 3600 }, false],
  ['app', { leaseDurationSeconds: undefined }, false],
  ['kube-node-lease', {}, false],
])('releases only the election of a holder that has ended: %s %j', (namespace, change, isReleased) => {
  const spec = { holderIdentity: 'old', renewTime: '2027-01-01T00:00:00.000000Z', leaseDurationSeconds: 15, ...change }
  expect(isAbandoned({ metadata: { namespace }, spec }, Date.parse('2027-01-01T00:00:10Z'))).toBe(isReleased)
})

it.each([
  [{ isReady: true, changedAtMs: 5 }, 1],
  [{ isReady: false, changedAtMs: 10 }, 1],
  [{ isReady: false, changedAtMs: 5 }, undefined],
  [{ isReady: true, node: 'off' }, undefined],
])('finds the pods that were ready when a cluster stopped: %j', (change, count) => {
  expect(formerlyReady([{ ...web('a'), node: 'cp-1', ...change }], new Map([['cp-1', 10]]))['Deployment app/web']).toBe(count)
})

describe('LoadBalancers', () => {
  const move = { from: '127.101.0.0/16', to: '127.150.0.0/16' }

  it("get the new range in a flag and in kubeadm's configuration", () => {
    const text = '- --load-balancer-cidr=RANGE\n- name: load-balancer-cidr\n  value: RANGE\nother: 127.101.0.0/16'
    expect(withNewRange(text.replaceAll('RANGE', move.from), move)).toBe(text.replaceAll('RANGE', move.to))
  })

  it('keep their place in it, and addresses of other controllers stay', () => {
    expect(['127.101.2.3', '192.0.2.1', ''].map((address) => movedAddress(address, move))).toEqual(['127.150.2.3', '192.0.2.1', ''])
    expect(movedAddress('127.0.0.1', { ...move, from: '127.0.0.1/32' })).toBeUndefined()
  })
})
