/** The commands, flags and variables of kind v0.32.0. Each one has an effect, or gets a warning or an error that names it. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Command } from 'commander'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { packageVersion } from '../../api/version.js'
import { clusterPaths } from '../../local/home/paths.js'
import { programFor } from '../program.js'
import { ignoredVariables } from './ignored-variables.js'
import { withBestEffort } from './options.js'
import { isKindCluster } from './own-clusters.js'

let home: string
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'quorate-kind-'))
  vi.stubEnv('QUORATE_HOME', home)
  vi.stubEnv('KUBECONFIG', join(home, 'kubeconfig'))
  vi.stubEnv('KIND_CLUSTER_NAME', '')
  // No command may find this machine's container engine.
  vi.stubEnv('PATH', home)
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
  rmSync(home, { recursive: true })
})

async function kind(...args: string[]): Promise<{ stdout: string; stderr: string; error: unknown }> {
  const output = { stdout: '', stderr: '' }
  vi.spyOn(console, 'log').mockImplementation((line) => void (output.stdout += `${line}\n`))
  vi.spyOn(console, 'error').mockImplementation((line) => void (output.stderr += `${line}\n`))
  const program = await programFor(['kind'])
  program.commands[0]?.configureOutput({ writeOut: (text) => void (output.stdout += text) })
  const error = await program.parseAsync(['kind', ...args], { from: 'user' }).then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  return { ...output, error }
}

it("reports kind's version in kind's formats, and Quorate's in place of Go's", async () => {
  const words = (await kind('version')).stdout.split(' ')
  expect(words).toEqual(['kind', 'v0.32.0', `quorate/${packageVersion}`, expect.stringMatching(/^(linux|darwin|windows)\/(amd|arm)64\n$/)])
  expect((await kind('version', '-q')).stdout).toBe('0.32.0\n')
  expect((await kind('-q', 'version')).stdout).toBe('0.32.0\n')
  expect((await kind('--version')).stdout).toBe('kind version 0.32.0\n')
})

it.each([
  [['--name', 'absent'], 'No kind nodes found for cluster "absent".\n'],
  [['--name', 'Not/Valid'], 'No kind nodes found for cluster "Not/Valid".\n'],
  [['--all-clusters'], 'No kind nodes for any cluster.\n'],
  [['--quiet'], ''],
])('lists no nodes of a missing cluster with %j, and succeeds', async (flags, stderr) => {
  expect(await kind('get', 'nodes', ...flags)).toEqual({ stdout: '', stderr, error: undefined })
})

describe('flags', () => {
  it.each([
    ['', '-q --quiet -v --verbosity --version'],
    ['create cluster', '-n --name --config --image --retain --wait --kubeconfig'],
    ['delete cluster', '-n --name --kubeconfig'],
    ['delete clusters', '-A --all --kubeconfig'],
    ['export kubeconfig', '-n --name --kubeconfig --internal'],
    ['export logs', '-n --name'],
    ['get clusters', '-q -v'],
    ['get kubeconfig', '-n --name --internal'],
    ['get nodes', '-n --name -A --all-clusters'],
    ['load docker-image', '-n --name --nodes'],
    ['load image-archive', '-n --name --nodes'],
  ])('of `kind %s` include %s', async (path, flags) => {
    let command: Command | undefined = await programFor(['kind'])
    for (const word of `kind ${path}`.trim().split(' ')) command = command?.commands.find((each) => each.name() === word)
    expect(command?.options.flatMap(({ short, long }) => [short, long])).toEqual(expect.arrayContaining(flags.split(' ')))
  })

  it.each([
    ['-v 3 get clusters', '--verbosity'],
    ['get clusters --verbosity=1', '--verbosity'],
    ['get clusters -v 0', undefined],
    ['get clusters -v 3 -q', undefined],
  ])('of `kind %s` get a warning for %s', async (line, flag) => {
    expect(/^Warning: (\S+) is not honored/m.exec((await kind(...line.split(' '))).stderr)?.[1]).toBe(flag)
  })

  it('get a warning if `delete` leaves the entries in the file of --kubeconfig', async () => {
    const file = join(home, 'saved')
    writeFileSync(file, 'contexts: [{name: kind-copied}]')
    expect((await kind('delete', 'clusters', 'copied', '--kubeconfig', file)).stderr).toContain('--kubeconfig is not honored')
    expect((await kind('delete', 'cluster', '--kubeconfig', file)).stderr).not.toContain('Warning')
  })
})

it.each([
  ['build node-image --type release --image a --base-image b --arch arm64 v1.34.0', '--kubernetes-dir'],
  ['completion bash', 'quorate completion'],
])('rejects `kind %s` with an alternative', async (line, advice) => {
  expect((await kind(...line.split(' '))).error).toMatchObject({ code: 'BadUsage', remedy: expect.stringContaining(advice) })
})

describe('variables', () => {
  it('name the cluster, unless --name does', async () => {
    vi.stubEnv('KIND_CLUSTER_NAME', 'from-variable')
    expect((await kind('get', 'nodes')).stderr).toContain('from-variable')
    expect((await kind('get', 'nodes', '-n', 'from-flag')).stderr).toContain('from-flag')
  })

  it.each([
    ['KIND_EXPERIMENTAL_PROVIDER', 'podman', 'podman', false],
    ['KIND_EXPERIMENTAL_PROVIDER', 'podman', 'docker', true],
    ['KIND_EXPERIMENTAL_PROVIDER', 'docker', undefined, true],
    ['KIND_EXPERIMENTAL_PROVIDER', 'nerdctl', 'docker', true],
    ['KIND_EXPERIMENTAL_PROVIDER', '', 'docker', false],
    ['KIND_EXPERIMENTAL_CONTAINERD_SNAPSHOTTER', 'overlayfs', 'docker', false],
    ['KIND_EXPERIMENTAL_CONTAINERD_SNAPSHOTTER', 'fuse-overlayfs', 'docker', true],
    ['KIND_EXPERIMENTAL_DOCKER_NETWORK', 'job', 'docker', false],
    ['KIND_EXPERIMENTAL_DOCKER_NETWORK', 'job', undefined, true],
    ['KIND_EXPERIMENTAL_PODMAN_NETWORK', 'job', 'namespaces', true],
    ['HTTP_PROXY', 'proxy:3128', 'docker', true],
    ['HTTPS_PROXY', 'proxy:3128', 'docker', false],
  ] as const)('%s=%s with the driver %s gets a warning: %s', (variable, value, driver, isIgnored) => {
    expect(ignoredVariables({ [variable]: value }, driver).map(({ field }) => field)).toEqual(isIgnored ? [variable] : [])
  })
})

describe('a cluster that does not come from a kind configuration', () => {
  function store(name: string, text: string): string {
    const { dir, state } = clusterPaths(home, name)
    mkdirSync(dir, { recursive: true })
    writeFileSync(state, text)
    return state
  }

  it('is recognized by its stored settings', () => {
    store('plain', '{"settings": {"faults": true}}')
    store('damaged', '{')
    store('e2e', '{"settings": {"podSubnet": "10.244.0.0/16"}}')
    expect(['plain', 'damaged', 'e2e', 'missing', '../x'].filter((name) => isKindCluster({ home }, name))).toEqual(['e2e'])
  })

  it.each(['get clusters', 'get nodes', 'get nodes -A', 'delete clusters --all'])('is invisible to `kind %s`', async (line) => {
    const state = store('kind', '{}')
    expect(await kind(...line.split(' '))).toMatchObject({ stdout: '', error: undefined })
    expect(existsSync(state)).toBe(true)
  })

  it.each(['delete cluster', 'delete clusters kind', 'load docker-image app', 'export kubeconfig'])('stops `kind %s`', async (line) => {
    const state = store('kind', '{}')
    expect((await kind(...line.split(' '))).error).toMatchObject({ message: expect.stringContaining('does not come from quorate-kind') })
    expect(existsSync(state)).toBe(true)
  })
})

it('creates no cluster if its context belongs to another one', async () => {
  writeFileSync(join(home, 'kubeconfig'), 'contexts: [{name: kind-kind}]')
  expect((await kind('create', 'cluster')).error).toMatchObject({ message: expect.stringContaining('belongs to another cluster') })
})

it('fails for a node image that it cannot run, and names the way to run another version', async () => {
  const { error } = await kind('create', 'cluster', '--runtime=sim', '--image=kindest/node:v1.20.0', '-q')
  expect(error).toMatchObject({ message: expect.stringContaining('v1.20.0'), remedy: expect.stringContaining('--distribution quorate') })
})

it.each([
  ['true', { bestEffort: true }],
  ['false', {}],
])('reads QUORATE_KIND_BEST_EFFORT=%s', (value, flags) => {
  vi.stubEnv('QUORATE_KIND_BEST_EFFORT', value)
  expect(withBestEffort({})).toEqual(flags)
})
