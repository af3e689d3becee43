import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { bootedToReadySeconds } from '../../../bench/lab/progress.js'
import { accountingGroup } from '../../../bench/lab/usage.js'

const booted = '  9.5 s  Started hosts: cp-1, worker-1\n 40.0 s  Ran kubeadm init on cp-1\n'

it('measures from the start of the hosts until the nodes are Ready', () => {
  expect(bootedToReadySeconds(`${booted}127.0 s  All nodes are Ready (2)\n`)).toBe(117.5)
})

it('rejects a lab whose nodes did not become Ready', () => {
  expect(() => bootedToReadySeconds(`${booted} 50.0 s  All nodes have registered (2)\n`)).toThrow('did not print the step')
})

it.each([
  ['cpuacct/cpuacct.usage', '0\n'],
  ['unified/cpu.stat', 'usage_usec 0\n'],
])('finds the CPU time in %s, and does not take a missing cgroup for an idle one', (file, text) => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-cgroups-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const paths = ['cpu', dirname(file)].map((hierarchy) => join(directory, hierarchy))
  for (const path of paths) mkdirSync(path)
  writeFileSync(join(directory, 'cpu/cpu.stat'), 'nr_periods 0\n')
  writeFileSync(join(directory, file), text)
  expect(accountingGroup({ paths })).toBe(paths[1])
  expect(() => accountingGroup({ paths }, 'docker')).toThrow('cannot measure the lab')
})
