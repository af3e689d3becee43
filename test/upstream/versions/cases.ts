/** The client and etcd versions that `make suite NAME=versions` tests, and how to get each of them. */
import { copyFileSync, existsSync, symlinkSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { must } from '../../support/programs.js'
import { binaryPath, buildBinaries, type UpstreamBinary } from '../../support/kubernetes/binaries.js'

export type Environment = Readonly<Record<string, string>>

export interface VersionCase {
  readonly name: string
  /** The test files, as vitest filters. */
  readonly tests: readonly string[]
  /** Downloads or builds the version in an empty directory. Returns the environment variables that make the tests use it. */
  prepare(directory: string): Promise<Environment>
}

interface Release {
  readonly minor: number
  readonly patch: number
  /** The controller-runtime release for this client-go release, or the newest one if there is none yet. */
  readonly controllerRuntime: string
  /** Set if the release needs a newer Go than the other modules of this repository. The go command downloads it. */
  readonly toolchain?: string
}

const previous: Release = { minor: 37, patch: 4, controllerRuntime: 'v0.25.3' }
const current: Release = { minor: 38, patch: 0, controllerRuntime: 'v0.25.3', toolchain: 'go1.27.3' }

const buildLimitMs = 30 * 60_000
const kubectlTests = ['test/system/interop/kubectl.test.ts']

const moduleVersion = ({ minor, patch }: Release): string => `v0.${minor}.${patch}`
const firstOnPath = (directory: string): Environment => ({ PATH: `${directory}${delimiter}${process.env['PATH']}` })
const go = (cwd: string, env: Environment, ...args: string[]): Promise<string> => must('go', args, { cwd, env, timeoutMs: buildLimitMs })

/** Pins versions in a copy of a module's go.mod. Returns the environment variables that make the go command use the copy. */
async function pinnedCopy(module: string, directory: string, release: Release, pins: readonly string[]): Promise<Environment> {
  for (const file of ['go.mod', 'go.sum']) if (existsSync(join(module, file))) copyFileSync(join(module, file), join(directory, file))
  const flags = (await go(module, {}, 'env', 'GOFLAGS')).trim()
  const env = {
    GOFLAGS: `${flags} -modfile=${join(directory, 'go.mod')}`.trim(),
    ...(release.toolchain && { GOTOOLCHAIN: release.toolchain }),
  }
  // Starting without requirements lets an older release select the dependencies that it was built with.
  const { Require: required } = JSON.parse(await go(module, env, 'mod', 'edit', '-json')) as { Require?: { Path: string }[] | null }
  const dropped = (required ?? []).map(({ Path: path }) => `-droprequire=${path}`)
  await go(module, env, 'mod', 'edit', ...dropped, ...pins.map((pin) => `-require=${pin}`))
  await go(module, env, 'mod', 'tidy')
  return env
}

function clientGo(release: Release): VersionCase {
  const module = join(import.meta.dirname, '../../system/interop/client-go')
  const libraries = ['api', 'apiextensions-apiserver', 'apimachinery', 'client-go'].map(
    (name) => `k8s.io/${name}@${moduleVersion(release)}`,
  )
  return {
    name: `client-go-1.${release.minor}`,
    tests: ['test/system/interop/client-go.test.ts'],
    async prepare(directory) {
      const env = await pinnedCopy(module, directory, release, [
        ...libraries,
        `sigs.k8s.io/controller-runtime@${release.controllerRuntime}`,
      ])
      // Compiling first keeps a cold build cache from using up the time limit of the tests.
      await go(module, env, 'test', '-vet=off', '-c', '-o', join(directory, 'client-go.test'))
      return env
    },
  }
}

function kubectl(release: Release): VersionCase {
  const module = join(import.meta.dirname, 'kubectl')
  const version = { gitVersion: `v1.${release.minor}.${release.patch}`, gitMajor: 1, gitMinor: release.minor }
  const linkerFlags = Object.entries(version).map(([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`)
  return {
    name: `kubectl-1.${release.minor}`,
    tests: kubectlTests,
    async prepare(directory) {
      const env = await pinnedCopy(module, directory, release, [`k8s.io/kubectl@${moduleVersion(release)}`])
      await go(module, env, 'build', `-ldflags=-s -w ${linkerFlags.join(' ')}`, '-o', join(directory, 'kubectl'))
      return firstOnPath(directory)
    },
  }
}

/** A case for a binary of the Kubernetes release that Quorate serves. */
function upstream(name: string, binaries: readonly UpstreamBinary[], tests: readonly string[]): VersionCase {
  return {
    name,
    tests,
    async prepare(directory) {
      buildBinaries(binaries)
      for (const binary of binaries) symlinkSync(binaryPath(binary), join(directory, binary))
      return firstOnPath(directory)
    },
  }
}

export const versionCases: readonly VersionCase[] = [
  upstream(
    'etcd-3.7',
    ['etcd', 'etcdutl'],
    [
      'src/storage/etcd/',
      'src/adm/etcd/',
      'src/component-base/components/',
      'src/components/etcd/deferred',
      'test/lab/faults/etcd-survivors.test.ts',
    ],
  ),
  kubectl(previous),
  upstream(`kubectl-1.${current.minor}`, ['kubectl'], kubectlTests),
  ...[previous, current].map(clientGo),
]
