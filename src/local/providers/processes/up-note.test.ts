import { expect, test } from 'vitest'
import { limitsNote } from './up-note.js'

function note({ store = 'embedded', controlPlanes = 3, workers = 0, runtime = 'sim', os = 'linux' }) {
  const realNode = runtime === 'sim' ? undefined : { name: 'node-1', runtime }
  return limitsNote({ store, controlPlanes: Array(controlPlanes), workers: Array(workers), realNode } as never, os as never)
}

test('the note of a default cluster names both limits and both flags', () => {
  expect(note({ workers: 2 })).toBe(
    'Note: pods are simulated, and the store and the load balancer are single processes. ' +
      'Create a cluster with --driver docker (or --runtime cri) for real containers or --etcd stacked for replicated etcd.',
  )
})

test.each([{ store: 'stacked' }, { store: 'external' }, { store: 'external', controlPlanes: 1 }])(
  'replicated etcd is not called a single process: %j',
  (cluster) => {
    expect(note(cluster)).toBe(
      'Note: pods are simulated, and the load balancer is a single process. Create a cluster with --driver docker (or --runtime cri) for real containers.',
    )
  },
)

test.each(['embedded', 'stacked'])('one control plane node with the %s store needs more nodes for replication', (store) => {
  expect(note({ store, controlPlanes: 1 })).toMatch(/the store and the load balancer are single.* --etcd stacked --control-planes 3 for/)
})

test('a cluster with real containers is not advised to get them', () => {
  expect(note({ runtime: 'cri', store: 'stacked' })).toBe(
    'Note: pods run as real containers on node-1, and the load balancer is a single process.',
  )
  expect(note({ runtime: 'cri', workers: 1 })).toMatch(/on node-1 but are simulated on the other workers.* with --etcd stacked for/)
})

test('processes are not called containers', () => {
  expect(note({ runtime: 'process' })).toMatch(
    /pods run as local processes on node-1,.* --driver docker \(or --runtime cri\) for real containers/,
  )
})

test.each(['darwin', 'win32'])('on %s, real containers need a lab', (os) => {
  expect(note({ os })).toContain('--driver docker for real containers')
})
