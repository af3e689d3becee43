import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { writeFileAtomically } from '../../base/node/files.js'
import { clusterPaths } from '../../local/home/paths.js'
import { hostsProvider } from '../../local/providers/hosts/provider.js'
import { programFor } from '../program.js'
import { announceCluster } from './announce-cluster.js'
import { localContext } from './context.js'

const server = 'https://127.0.0.1:1'
const own = { server, 'certificate-authority-data': btoa('own CA') }
const other = { server: 'https://127.0.0.1:2', 'certificate-authority-data': btoa('other CA') }
const named = 'Using the local cluster "default".'
const advice = 'To switch kubectl, run `quorate kubeconfig default --merge`.'
let home: string
let printed: string[]

function warning(context: string): string {
  return `Warning: this command acts on cluster "default", which is not the cluster of kubectl's current context "${context}".`
}

function kubeconfig(name: string, cluster: object): string {
  return JSON.stringify({ 'current-context': name, contexts: [{ name, context: { cluster: name } }], clusters: [{ name, cluster }] })
}

function useKubeconfigs(texts: readonly string[]): void {
  const files = texts.map((text, index) => {
    const file = join(home, `config-${index}`)
    writeFileAtomically(file, text)
    return file
  })
  vi.stubEnv('KUBECONFIG', [join(home, 'missing'), ...files].join(delimiter))
}

/** Runs a command until it opens or deletes the cluster "default", while kubectl uses another one. */
async function runUntilItActs(line: string): Promise<void> {
  await expect(run(line)).rejects.toThrow('reached default')
}

async function run(line: string): Promise<void> {
  const stop = (_: unknown, name: string): never => {
    throw new Error(`reached ${name}`)
  }
  vi.spyOn(hostsProvider, 'owns').mockReturnValue(true)
  vi.spyOn(hostsProvider, 'open').mockImplementation(stop)
  vi.spyOn(hostsProvider, 'delete').mockImplementation(stop)
  useKubeconfigs([kubeconfig('quorate-lab', other)])
  const words = line.split(' ')
  await (await programFor(words)).parseAsync(words, { from: 'user' })
}

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'quorate-announce-'))
  vi.stubEnv('QUORATE_HOME', home)
  for (const name of ['default', 'lab']) writeFileAtomically(clusterPaths(home, name).state, '{}')
  writeFileAtomically(clusterPaths(home, 'default').kubeconfig, kubeconfig('quorate-default', own))
  printed = []
  vi.spyOn(console, 'error').mockImplementation((line: string) => printed.push(line))
})

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
  rmSync(home, { recursive: true })
})

test.each([
  ['its own context', [kubeconfig('quorate-default', own)]],
  ['a kind- context with another address', [kubeconfig('kind-default', { ...own, server: 'https://default-control-plane:6443' })]],
  ['a renamed context without an inline CA', [kubeconfig('mine', { server })]],
  ['a context that an earlier file selects', ['current-context: mine', kubeconfig('prod', other), kubeconfig('mine', own)]],
  ['no kubeconfig', []],
  ['no current context', ['']],
  ['an invalid kubeconfig', ['{']],
])('only names the cluster if kubectl has %s', (_, files) => {
  useKubeconfigs(files)
  expect(announceCluster(localContext(), {})).toBe('default')
  expect(printed).toEqual([named])
})

test.each([
  ['another cluster in the first file', 'prod', [kubeconfig('prod', other), kubeconfig('quorate-default', own)]],
  ['a real kind cluster of the same name', 'kind-default', [kubeconfig('kind-default', other)]],
  ['another cluster on the same port', 'quorate-lab', [kubeconfig('quorate-lab', { ...other, server })]],
  ['a copy in another home', 'quorate-copy', [kubeconfig('quorate-copy', { ...own, server: other.server })]],
  ['a context that does not exist', 'deleted', ['current-context: deleted', kubeconfig('quorate-default', own)]],
  ['a context with a line break', 'a\\nb', [kubeconfig('a\nb', other)]],
])('warns if kubectl uses %s', (_, context, files) => {
  useKubeconfigs(files)
  expect(announceCluster(localContext(), {})).toBe('default')
  expect(printed).toEqual([warning(context), `${advice} To select another cluster, pass -c NAME.`])
})

test.each([{ output: 'json' as const }, { cluster: 'missing' }])('leaves the name to the result or the error with %j', (flags) => {
  useKubeconfigs([kubeconfig('quorate-default', own)])
  announceCluster(localContext(), flags)
  expect(printed).toEqual([])
})

test.each([
  'kill cp-1',
  'stop --zone a -c default -o json',
  'partition cp-1',
  'heal',
  'node add',
  'node remove worker-1',
  'load app:dev',
  'kind load docker-image app:dev --name default',
  'drill start',
  'drill exam next',
  'etcd defrag -c default',
  'etcd alarm disarm -c default',
  'etcd move-leader -c default',
  'etcd member remove cp-1 -c default',
  'etcd member promote cp-1 -c default',
  'etcd snapshot restore a.db -c default',
  'ssh cp-1',
  'down',
  'delete',
])('`%s` warns before it acts', async (line) => {
  await runUntilItActs(line)
  expect(printed[0]).toBe(warning('quorate-lab'))
})

test.each(['kill cp-1', 'node remove worker-1', 'heal', 'load app:dev', 'drill start', 'etcd defrag', 'ssh cp-1', 'down', 'delete'])(
  '`%s` fails if kubectl uses another local cluster',
  async (line) => {
    writeFileAtomically(clusterPaths(home, 'lab').kubeconfig, kubeconfig('quorate-lab', other))
    await expect(run(line)).rejects.toThrow('the default is "default", but kubectl uses "lab"')
    await runUntilItActs(`${line} -c default`)
  },
)

test.each([
  'status',
  'etcd status -c default',
  'down default',
  'delete default',
  'ssh cp-1 -c default',
  'kind load docker-image app:dev --name default --quiet',
])('`%s` does not warn', async (line) => {
  await runUntilItActs(line)
  expect(printed).toEqual([])
})
