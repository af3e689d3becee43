import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { recordRootControllers, restoreRootControllers } from './root-controllers.js'

it('disables the added controllers after the last cluster, except those that another cgroup uses', () => {
  const root = mkdtempSync(join(tmpdir(), 'quorate-controllers-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const at = (path: string) => join(root, 'sys/fs/cgroup', path)
  for (const path of [join(root, 'run'), at('user.slice'), at('quorate-hosts')]) mkdirSync(path, { recursive: true })
  const settings = {
    'cpuset.cpus': '0',
    'cpu.max': 'max 100000',
    'cpu.uclamp.min': '0.00',
    'io.weight': 'default 100',
    'io.max': '',
    'hugetlb.2MB.max': '9223372036854771712',
    'misc.max': 'sev max',
  }
  for (const [name, value] of Object.entries(settings)) writeFileSync(at(`user.slice/${name}`), `${value}\n`)
  for (const enabled of ['memory pids\n', 'cpuset cpu io memory hugetlb pids misc\n']) {
    writeFileSync(at('cgroup.subtree_control'), enabled)
    recordRootControllers(root)
  }
  const writes = () => readFileSync(at('cgroup.subtree_control'), 'utf8').match(/-\w+/g)
  restoreRootControllers(root)
  expect(writes()).toBeNull()
  rmSync(at('quorate-hosts'), { recursive: true })
  restoreRootControllers(root)
  expect(writes()).toEqual(['-cpu', '-io', '-hugetlb', '-misc'])
  expect(readdirSync(join(root, 'run'))).toEqual([])
})
