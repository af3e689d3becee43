import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { writeFileAtomically } from '../../base/node/files.js'
import { realClock } from '../../base/real-clock.js'
import type { LocalContext } from '../context.js'
import { clusterPaths } from '../home/paths.js'
import { thisPlatform } from '../home/platform.js'
import type { ProcessCluster } from '../providers/processes/process-cluster.js'
import { removeContext } from './kubeconfig-merge.js'
import { writeContext } from './user-kubeconfig.js'

const home = mkdtempSync(join(tmpdir(), 'quorate-user-kubeconfig-'))
afterAll(() => rmSync(home, { recursive: true, force: true }))

const entries = (port: number) => `clusters:
- name: quorate-dev
  cluster:
    server: https://127.0.0.1:${port}
contexts:
- name: quorate-dev
users:
- name: quorate-dev
`

test('entries are updated in the file that has them, and current-context in the first file that exists', async () => {
  const [missing, first, second] = [join(home, 'missing'), join(home, 'first'), join(home, 'second')]
  writeFileSync(first, 'current-context: prod\n')
  writeFileSync(second, entries(1))
  const paths = clusterPaths(home, 'dev')
  writeFileAtomically(paths.kubeconfig, `${entries(2)}current-context: quorate-dev\n`)
  const clock = realClock()
  const context = { home, clock, platform: thisPlatform(), kubeconfigVariable: [missing, first, second].join(delimiter) } as LocalContext

  const written = await writeContext(context, { paths, state: { mergedInto: [] } } as unknown as ProcessCluster, undefined)
  expect([readFileSync(first, 'utf8'), readFileSync(second, 'utf8')]).toEqual(['current-context: quorate-dev\n', entries(2)])
  expect(written).toEqual({ file: first, entriesFile: second, before: 'prod' })

  await removeContext(first, 'quorate-dev', clock)
  expect(readFileSync(first, 'utf8')).toBe('current-context: ""\n')
})
