import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { hostEdits, oldestNode } from './host-edits.js'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-host-edits-'))
  return () => rmSync(dir, { recursive: true })
})

const setNodeIp = 'set_node_ip "$1" 10.0.0.1'

it.skipIf(process.platform !== 'linux').each([
  { name: 'creates the flags', edit: setNodeIp, before: undefined, after: 'KUBELET_EXTRA_ARGS=--node-ip=10.0.0.1\n' },
  { name: 'keeps other variables', edit: setNodeIp, before: 'A=b', after: 'A=b\nKUBELET_EXTRA_ARGS=--node-ip=10.0.0.1\n' },
  {
    name: 'keeps other flags',
    edit: setNodeIp,
    before: 'KUBELET_EXTRA_ARGS="--v=2"\n',
    after: 'KUBELET_EXTRA_ARGS="--node-ip=10.0.0.1 --v=2"\n',
  },
  {
    name: 'replaces another address',
    edit: setNodeIp,
    before: "KUBELET_EXTRA_ARGS='--v=2 --node-ip=10.0.0.11'\n",
    after: "KUBELET_EXTRA_ARGS='--v=2 --node-ip=10.0.0.1'\n",
  },
  { name: 'keeps other modules', edit: 'add_line "$1" overlay', before: 'ip_vs\n', after: 'ip_vs\noverlay\n' },
  {
    name: 'keeps swap as a comment',
    edit: 'disable_swap "$1"',
    before: '/a / ext4 rw\n/b none swap sw\n',
    after: '/a / ext4 rw\n#/b none swap sw\n',
  },
])('provisioning twice $name (needs Linux)', ({ edit, before, after }) => {
  const file = join(dir, 'file')
  if (before !== undefined) writeFileSync(file, before)

  execFileSync('bash', ['-euc', [hostEdits, edit, edit].join('\n'), 'bash', file])

  expect(readFileSync(file, 'utf8')).toBe(after)
})

it.skipIf(process.platform !== 'linux').each([
  { node: undefined, status: 0 },
  { node: 'echo v20.19.0', status: 0 },
  { node: 'echo v24.1.0', status: 0 },
  { node: 'echo v20.18.3', status: 1 },
  { node: 'echo v8.17.0', status: 1 },
  { node: 'exit 1', status: 1 },
])("exits with $status if the host's own Node.js is `$node`", ({ node, status }) => {
  if (node) for (const name of ['node', 'npm']) writeFileSync(join(dir, name), `#!/bin/sh\n${node}\n`, { mode: 0o755 })
  expect(spawnSync('bash', ['-euc', `${hostEdits}\ncheck_node "$1"`, 'bash', dir]).status).toBe(status)
})

it('requires the Node.js that the package requires', () => {
  expect(JSON.parse(readFileSync('package.json', 'utf8'))).toMatchObject({ engines: { node: `>=${oldestNode}` } })
})
