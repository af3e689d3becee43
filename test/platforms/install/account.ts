/** A temporary home directory and npm prefix, so that a test can install Quorate globally without changing the machine. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { root } from '../../docs/pages.js'
import { must, type RunOptions } from '../../support/programs.js'

export const installTimeoutMs = 600_000

export interface Account {
  readonly home: string
  /** The directory of globally installed commands. */
  readonly bin: string
  /** Runs a script, by default in the home directory, and returns its output. Rejects if any command fails. */
  bash(script: string, options?: RunOptions): Promise<string>
  remove(): void
}

export async function createAccount(): Promise<Account> {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-install-')))
  const prefix = join(home, '.prefix')
  const bin = join(prefix, 'bin')
  mkdirSync(join(prefix, 'lib'), { recursive: true })
  // npx exports the settings of this repository, such as include=dev. npm ignores a variable that is empty.
  const inherited = Object.keys(process.env).filter((name) => /^npm_/i.test(name))
  const env: Record<string, string> = {
    ...Object.fromEntries(inherited.map((name) => [name, ''])),
    HOME: home,
    QUORATE_HOME: join(home, '.quorate'),
    KUBECONFIG: join(home, '.kube/config'),
    PATH: [bin, dirname(process.execPath), process.env['PATH']].join(delimiter),
    npm_config_prefix: prefix,
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
  }
  // `make setup` has put the packages of the lockfile in the user's cache.
  for (const key of ['cache', 'registry']) env[`npm_config_${key}`] = (await must('npm', ['config', 'get', key])).trim()
  return {
    home,
    bin,
    bash: (script, options) =>
      must('bash', ['--noprofile', '--norc', '-e', '-o', 'pipefail', '-c', script], {
        cwd: home,
        timeoutMs: installTimeoutMs,
        ...options,
        env: { ...env, ...options?.env },
      }),
    remove: () => rmSync(home, { recursive: true, force: true }),
  }
}

/** Copies the files that a fresh checkout would have if the working tree were committed. */
export async function copySource(target: string): Promise<void> {
  const listed = await must('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: root })
  for (const file of listed.split('\0')) if (file && existsSync(join(root, file))) cpSync(join(root, file), join(target, file))
}
