/** `quorate save` and `up --restore` for simulated clusters, and the steps of the GitHub action that use them. */
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../src/base/testdata/free-ports.js'
import { runSteps } from '../support/action.js'
import { clusterForTest } from '../support/cluster-for-test.js'
import { packageDir } from '../support/hosts/control-plane.js'
import { isOnPath, must } from '../support/programs.js'

const test = it.skipIf(!isOnPath('kubectl'))
const limit = { timeout: 240_000 }
const oneNode = ['--control-planes=1', '--workers=1']

test('restores a file of format 1, but not over a cluster or with --from', limit, async () => {
  const file = join(import.meta.dirname, 'testdata/saved-format-1.tar.gz')
  const copy = clusterForTest('copy')
  await expect(copy.quorate('up', 'copy', `--from=${file}`)).rejects.toThrow('pass it to --restore')
  await expect(copy.quorate('up', 'copy', `--restore=${file}`, '--workers=5')).rejects.toThrow('--workers conflicts with --restore')
  await expect(copy.quorate('up', 'copy', '--trust')).rejects.toThrow('works only with --restore')

  await copy.quorate('up', 'copy', `--restore=${file}`)

  expect(await copy.kubectl('get', 'secret', 'word', '--output=jsonpath={.data.word}')).toBe(btoa('kept'))
  expect(await copy.quorate('status', 'copy')).toMatch(/worker-1 +worker +on +Ready.*\nworker-2 +worker +off/)
  await copy.kubectl('scale', 'deployment/web', '--replicas=3')
  await expect(copy.quorate('up', 'copy', `--restore=${file}`)).rejects.toThrow('it already exists')
  expect(await copy.kubectl('get', 'deployment/web', '--output=jsonpath={.spec.replicas}')).toBe('3')
})

test("keeps a copy off its stopped original's port, which a replacement gets", limit, async () => {
  const dev = clusterForTest('dev')
  const file = join(dev.home, 'saved.tar.gz')
  const port = await freePort()
  const restore = async (name: string) => JSON.parse(await dev.quorate('up', name, `--restore=${file}`, '-o', 'json')).server
  onTestFinished(async () => void (await dev.quorate('delete', 'copy')))
  await dev.quorate('up', 'dev', ...oneNode, `--api-port=${port}`)
  await dev.quorate('save', 'dev', file)
  await dev.quorate('down', 'dev')

  expect(await restore('copy')).not.toBe(`https://127.0.0.1:${port}`)
  await expect(dev.kubectl('--context=quorate-dev', 'get', 'nodes')).rejects.toThrow('refused')

  for (const name of ['copy', 'dev']) await dev.quorate('delete', name)
  expect(await restore('dev')).toBe(`https://127.0.0.1:${port}`)
})

test('saves the last writes of a killed store, and needs --trust for a changed manifest', limit, async () => {
  const [original, copy] = [clusterForTest('original'), clusterForTest('copy')]
  const file = join(original.home, 'saved.tar.gz')
  const manifestOf = ({ home, name }) => join(home, 'clusters', name, 'nodes/cp-1/etc/kubernetes/manifests/kube-scheduler.yaml')
  await original.quorate('up', 'original', ...oneNode)
  appendFileSync(manifestOf(original), '# changed\n')
  await original.kubectl('create', 'configmap', 'last')
  await original.quorate('kill', 'store', '-c', 'original')
  const oddName = join(dirname(manifestOf(original)), '../...')
  writeFileSync(oddName, '')
  await expect(original.quorate('save', 'original', file)).rejects.toThrow('a restore would reject')
  rmSync(oddName)
  expect(JSON.parse(await original.quorate('save', 'original', file, '-o', 'json'))).toMatchObject({ needsTrust: true, workloads: {} })

  await expect(copy.quorate('up', 'copy', `--restore=${file}`)).rejects.toThrow('use its own /etc/kubernetes/manifests/kube-scheduler.yaml')
  expect(existsSync(join(copy.home, 'clusters/copy'))).toBe(false)
  await copy.quorate('up', 'copy', `--restore=${file}`, '--trust')

  await copy.kubectl('get', 'configmap', 'last')
  expect(readFileSync(manifestOf(copy), 'utf8')).toContain('# changed')
  // The original's scheduler still has the old port.
  await copy.kubectl('run', 'web', '--image=nginx')
  await copy.kubectl('wait', 'pod/web', '--for=condition=Ready', '--timeout=90s')
})

it.skipIf(!isOnPath('kubectl') || !isOnPath('etcdctl')).for([
  { store: 'stacked', state: 'running' },
  { store: 'external', state: 'stopped' },
])('copies a $state cluster with $store etcd', limit, async ({ store, state }) => {
  const [original, copy] = [clusterForTest('original'), clusterForTest('copy')]
  const file = join(original.home, 'saved.tar.gz')
  await original.quorate('up', 'original', `--etcd=${store}`, ...oneNode)
  await original.kubectl('create', 'configmap', 'before')
  if (state === 'stopped') await original.quorate('down', 'original')
  await original.quorate('save', 'original', file)

  await copy.quorate('up', 'copy', `--restore=${file}`)

  await copy.kubectl('delete', 'configmap', 'before')
  if (state === 'running') await original.kubectl('get', 'configmap', 'before')
  else expect(await original.quorate('list')).toContain('Down')
})

test('rejects a cluster whose pods are processes of this machine', limit, async () => {
  const cluster = clusterForTest('real')
  await cluster.quorate('up', 'real', '--runtime=process', '--control-planes=1', '--wait=0')
  await expect(cluster.quorate('save', 'real', join(cluster.home, 'saved.tar.gz'))).rejects.toThrow('Only simulated clusters and labs')
})

it.skipIf(!isOnPath('kubectl') || process.platform === 'win32')('the action sets up on a miss, and restores on a hit', limit, async () => {
  const cache = join(clusterForTest('cache').home, 'cache')
  const inputs = { name: 'ci', args: `${oneNode.join(' ')} --wait 3m`, setup: 'kubectl create configmap prepared', 'cache-key': 'first' }
  const job = async (given: Record<string, string>, ownVariables = {}) => {
    const cluster = clusterForTest('ci')
    const runner = { RUNNER_TEMP: cluster.home, RUNNER_OS: 'Linux', RUNNER_ARCH: 'X64', NODE: process.execPath }
    const variables = { ...runner, QUORATE_HOME: cluster.home, KUBECONFIG: cluster.kubeconfig, ENTRY: join(packageDir, 'bin/quorate.js') }
    const { restored } = await runSteps(packageDir, given, {
      directory: cluster.home,
      async bash(script, { cwd, env }) {
        // This checkout is already built.
        if (script.includes('npm ci')) return
        const withCommand = `quorate() { "$NODE" "$ENTRY" "$@"; }\n${script}`
        await must('bash', ['-e', '-o', 'pipefail', '-c', withCommand], {
          cwd,
          env: { ...variables, ...ownVariables, ...env },
          timeoutMs: 120_000,
        })
      },
      use(action, { key, path }) {
        const [from, to] = action.startsWith('actions/cache/save') ? [path, join(cache, key)] : [join(cache, key), path]
        if (existsSync(from)) cpSync(from, to, { recursive: true })
      },
    })
    await cluster.kubectl('get', 'configmap', 'prepared')
    await cluster.quorate('delete', 'ci')
    return restored
  }

  await expect(job({ ...inputs, 'cache-key': '' })).rejects.toThrow('need each other')
  expect([await job(inputs), await job(inputs)]).toEqual(['false', 'true'])
  const [entry, ...others] = readdirSync(cache)
  expect(others).toEqual([])
  writeFileSync(join(cache, entry, 'cluster.tar.gz'), 'damaged')
  expect(await job(inputs)).toBe('false')
  await job(inputs, { QUORATE_KIND_RUNTIME: 'sim' })
  expect(readdirSync(cache)).toHaveLength(2)
})
