import { expect, it } from 'vitest'
import { hostsToBootDuringInit } from './late-boot.js'

const names = { 'control-plane': ['cp-1', 'cp-2'], worker: ['worker-1'], etcd: ['etcd-1'] }

it.each([
  { lab: 'a new compact lab', late: ['cp-2', 'worker-1'] },
  { lab: 'a lab with mounts', mounted: 'cp-2', late: ['worker-1'] },
  { lab: 'an existing lab', isNew: false, late: [] },
  { lab: 'a lab with separate components', state: { settings: {} }, late: [] },
  { lab: 'a lab without `init`', state: { init: false }, late: [] },
  { lab: 'a lab in an engine', state: { containers: {} }, late: [] },
])('boots $late during the `init` of $lab', ({ isNew = true, state, mounted, late }) => {
  const lab = {
    isNew,
    state: { init: true, settings: { compact: true }, ...state },
    hosts: (role) => names[role].map((name) => ({ name })),
    entry: (name) => (name === mounted ? { settings: { mounts: [{}] } } : {}),
  }
  expect(hostsToBootDuringInit(lab).map(({ name }) => name)).toEqual(late)
})
