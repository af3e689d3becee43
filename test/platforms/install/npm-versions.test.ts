/** Runs the install commands of docs/guides/installing.md, and the GitHub Action, with each supported major version of npm. */
import { copyFileSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { parsePage, root, scriptOf } from '../../docs/pages.js'
import { type Account, copySource, createAccount, installTimeoutMs } from './account.js'
import { checkAction } from './action.js'

const guide = 'docs/guides/installing.md'
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const packCommand = 'make package'
const tarball = `quorate-${version}.tgz`

/** The account with the git repository and the tarball that all tests install from. */
let publisher: Account

beforeAll(async () => {
  publisher = await createAccount()
  await createRemote(publisher)
  await publisher.bash(`git clone quorate.git; cd quorate; ${packCommand}`, { env: buildOnceFor(publisher) })
  // The package must work without the clone that built it.
  await publisher.bash('mv quorate/*.tgz .; rm -rf quorate')
}, installTimeoutMs)
afterAll(() => publisher?.remove(), installTimeoutMs)

// One test installs up to three times.
describe.each([10, 11, 12])('npm %i', { timeout: 3 * installTimeoutMs }, (major) => {
  const isSupported = major < 12 || Number.parseInt(process.versions.node) >= 22
  let account: Account
  let project: string

  beforeAll(async () => {
    if (isSupported) await publisher.bash(`npm install --global --prefix npm-${major} npm@${major}`)
  }, installTimeoutMs)

  beforeEach(async ({ skip, onTestFinished }) => {
    skip(!isSupported, 'npm 12 needs Node.js 22 or later')
    account = await createAccount()
    onTestFinished(() => account.remove(), installTimeoutMs)

    mkdirSync(account.bin)
    symlinkSync(join(publisher.home, `npm-${major}/bin/npm`), join(account.bin, 'npm'))
    expect(Number.parseInt(await account.bash('npm --version'))).toBe(major)

    project = join(account.home, 'project')
    mkdirSync(project)
    writeFileSync(join(project, 'package.json'), '{ "private": true }')
  }, installTimeoutMs)

  it('installs from a clone', async () => {
    const [globally, inProject] = documented('From a clone')
    const env = buildOnceFor(publisher)

    await account.bash(globally, { env })
    await checkCommands(account, account.bin)

    await account.bash(inProject, { cwd: project, env })
    await checkProject(account, project)
  })

  it('installs from a tarball', async () => {
    const [globally, inProject] = documented('From a tarball')
    const [first, ...afterPacking] = globally.split('\n')
    expect(first).toBe(packCommand)
    copyFileSync(join(publisher.home, tarball), join(project, tarball))

    await account.bash(afterPacking.join('\n'), { cwd: project })
    await checkCommands(account, account.bin)

    await account.bash(inProject, { cwd: project })
    await checkProject(account, project)
  })

  it('installs from a git URL', async () => {
    const [inProject, globally] = documented('From a git URL')
    // This account has no saved build, so the first install really builds, with the tools that this npm installs.
    const env = buildOnceFor(account)

    await account.bash(inProject, { cwd: project, env })
    await checkProject(account, project)

    await account.bash('npm ci', { cwd: project, env })
    await checkProject(account, project)

    await account.bash(globally, { env })
    await checkCommands(account, account.bin)
  })

  it('runs the GitHub Action', () => checkAction(account))
})

/** Returns the variables with which commands share one build, which is saved in the account. npm repeats the build in most installs. */
function buildOnceFor({ home }: Account): Record<string, string> {
  const preload = join(import.meta.dirname, 'build-once.cjs')
  return { NODE_OPTIONS: `--require ${JSON.stringify(preload)}`, SAVED_BUILDS: join(home, '.builds') }
}

async function createRemote(account: Account): Promise<void> {
  const cwd = join(account.home, 'quorate.git')
  await copySource(cwd)
  await account.bash('git init; git add --force .; git -c user.name=Test -c user.email=test@example.com commit -qm Source', { cwd })
}

/** Returns the two installs of a section, code blocks first, with the publisher's repository in place of the placeholder URL. */
function documented(heading: string): [string, string] {
  const text = readFileSync(join(root, guide), 'utf8').replaceAll('https://example.com', pathToFileURL(publisher.home).href)
  const { blocks, spans } = parsePage(guide, text.split(/^#+ /m).find((section) => section.startsWith(`${heading}\n`)) ?? '')
  const scripts = [...blocks.map(scriptOf), ...spans.filter((span) => /^npm install \S+ \S/.test(span))]
  expect(scripts, `the installs under "${heading}" in ${guide}`).toHaveLength(2)
  return scripts as [string, string]
}

/** Only a running cluster loads the store's native module, which has to work without its install script. */
async function checkCommands(account: Account, cwd: string): Promise<void> {
  expect(await account.bash('./quorate version', { cwd })).toContain(`quorate ${version} `)
  const output = await account.bash('./quorate up --control-planes 1 --workers 0 2>&1', { cwd })
  try {
    expect(output).not.toMatch(/warning|flag/i)
    expect(await account.bash('./quorate-kind get clusters 2>&1', { cwd })).toBe('No kind clusters found.\n')
    // The cluster has no workload, so the rehearsal is incomplete.
    const report = await account.bash('./quorate rehearse --drain all || echo "exit code $?"', { cwd })
    expect(report).toContain('Rehearsed 1 scenario on a copy of quorate-default')
    expect(report).toMatch(/exit code 2\n$/)
  } finally {
    await account.bash('./quorate delete', { cwd })
  }
}

async function checkProject(account: Account, cwd: string): Promise<void> {
  const installed = join(cwd, 'node_modules/quorate')
  const { types } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')) as { types: string }
  expect(existsSync(join(installed, types)), 'the package has its type declarations').toBe(true)
  for (const load of ["import('quorate')", "Promise.resolve(require('quorate'))"]) {
    const input = `${load}.then(async ({ startCluster }) => {
      const cluster = await startCluster()
      console.log((await cluster.waitFor('node/node-1')).metadata.name)
      await cluster.stop()
    })`
    expect(await account.bash('node 2>&1', { cwd, input })).toBe('node-1\n')
  }
  await checkCommands(account, join(cwd, 'node_modules/.bin'))
}
