import { expect, it } from 'vitest'
import { unmetConditions } from './host-conditions.js'

const hardened: Readonly<Record<string, string>> = {
  '/proc/sys/vm/overcommit_memory': '1\n',
  '/proc/sys/vm/panic_on_oom': '0\n',
  '/proc/sys/kernel/panic': '10\n',
  '/proc/sys/kernel/panic_on_oops': '1\n',
  '/proc/sys/kernel/keys/root_maxkeys': '1000000\n',
  '/proc/sys/kernel/keys/root_maxbytes': '25000000\n',
  '/sys/fs/cgroup/cgroup.controllers': 'cpu memory\n',
}
const other: Readonly<Record<string, string | undefined>> = {
  ...hardened,
  '/proc/sys/kernel/panic': '0\n',
  '/sys/fs/cgroup/cgroup.controllers': undefined,
}

it('accepts a host that meets the conditions', () => {
  expect(unmetConditions({ protectKernelDefaults: true, failCgroupV1: true }, (path) => hardened[path])).toEqual([])
})

it('accepts any host without conditions', () => {
  expect(unmetConditions({ protectKernelDefaults: false, failCgroupV1: false }, (path) => other[path])).toEqual([])
})

it('names what a host lacks', () => {
  expect(unmetConditions({ protectKernelDefaults: true, failCgroupV1: true }, (path) => other[path])).toMatchObject([
    { setting: 'protectKernelDefaults', reason: 'this host does not have kernel.panic=10' },
    { setting: 'failCgroupV1', reason: 'this host does not use cgroup v2' },
  ])
})
