/** An ordinary user who has installed Quorate's tarball, and whose only privilege is access to a private engine's socket. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { packInstallation } from '../../../src/adm/provider/tarball.js'
import type { TestUser } from '../cluster.js'
import { must, type Run, type RunOptions, run } from '../programs.js'
import type { TestEngine } from './engine.js'
import { otherDocker } from './other-docker.js'

export interface Installation {
  /** The user's home, which is also the default working directory. */
  readonly home: string
  /** Returns the output of `quorate`. Throws if it fails. */
  quorate(...args: string[]): Promise<string>
  /** Returns the output of any program that the user runs, such as `kubectl` or `quorate-kind`. Throws if it fails. */
  must(program: string, args: readonly string[], options?: RunOptions): Promise<string>
  /** Like `must`, but does not check the exit code. */
  run(program: string, args: readonly string[], options?: RunOptions): Promise<Run>
  remove(): void
}

const root = fileURLToPath(new URL('../../..', import.meta.url))
/** The first `up` builds the node image. */
const timeoutMs = 1_200_000
const inherited = ['NODE_EXTRA_CA_CERTS', 'QUORATE_TIMEOUT_SCALE']

/** Returns the current build, packed and installed in a new home of the user that `startEngine` was given. */
export async function installForUser(user: TestUser, engine: Pick<TestEngine, 'env' | 'kind'>): Promise<Installation> {
  const home = mkdtempSync(join(tmpdir(), 'quorate-home-'))
  const remove = (): void => rmSync(home, { recursive: true, force: true })
  const prefix = join(home, '.local')
  const path = [join(prefix, 'bin'), '/usr/local/bin', '/usr/bin', '/bin'].join(delimiter)
  let client: Record<string, string> | undefined
  try {
    client = otherDocker(engine.kind)?.setUpClient(join(home, '.docker'), path)
    const tarball = join(home, 'quorate.tgz')
    writeFileSync(tarball, packInstallation(root))
    mkdirSync(join(prefix, 'lib'), { recursive: true })
    // The caller runs npm, because its cache already has the dependencies.
    await must('npm', ['install', '--global', '--prefix', prefix, '--prefer-offline', '--no-audit', tarball], { cwd: home, timeoutMs })
    symlinkSync(process.execPath, join(prefix, 'bin/node'))
    await must('chown', ['-R', '--no-dereference', `${user.owner}:${user.owner}`, home])
  } catch (error) {
    remove()
    throw error
  }
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => inherited.includes(name))),
    ...engine.env,
    HOME: home,
    PATH: path,
    ...client,
  }
  const asUser =
    <T>(start: (program: string, args: readonly string[], options: RunOptions) => T) =>
    (program: string, args: readonly string[], options: RunOptions = {}): T => {
      const variables = Object.entries({ ...env, ...options.env }).map(([name, value]) => `${name}=${value}`)
      const [first = '', ...rest] = [...user.prefix, 'env', '-i', ...variables, program, ...args]
      return start(first, rest, { cwd: home, timeoutMs, ...options, env: {} })
    }
  return { home, quorate: (...args) => asUser(must)('quorate', args), must: asUser(must), run: asUser(run), remove }
}
