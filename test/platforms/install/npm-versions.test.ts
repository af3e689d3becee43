/** Runs the install commands of docs/guides/installing.md, and the GitHub Action, with each supported major version of npm. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { parsePage, root, scriptOf } from '../../docs/pages.js'
import { type Account, copySource, createAccount, installTimeoutMs } from './account.js'
import { checkAction } from './action.js'

const guide = 'docs/guides/installing.md'
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

// One test installs up to three times.
describe.each([10, 11, 12])('npm %i', { timeout: 3 * installTimeoutMs }, (major) => {
  let account: Account
  let project: string

  beforeEach(async ({ skip }) => {
    account = await createAccount()
    skip(major >= 12 && Number.parseInt(process.versions.node) < 22, 'npm 12 needs Node.js 22 or later')
    await account.bash(`npm install --global npm@${major}`)
    expect(Number.parseInt(await account.bash('npm --version'))).toBe(major)
    await createRemote(account)
    project = join(account.home, 'project')
    mkdirSync(project)
    writeFileSync(join(project, 'package.json'), '{ "private": true }')
  }, installTimeoutMs)
  afterEach(() => account.remove(), installTimeoutMs)

  it('installs from a clone', async () => {
    const [globally, inProject] = documented('From a clone', account)
    await account.bash(globally)
    await checkCommands(account, account.bin)
    await account.bash(inProject, { cwd: project })
    await checkProject(account, project)
  })

  it('installs from a tarball', async () => {
    const [globally, inProject] = documented('From a tarball', account)
    await account.bash('git clone quorate.git')
    await account.bash(globally, { cwd: join(account.home, 'quorate') })
    await account.bash('mv quorate/*.tgz project; rm -rf quorate')
    await checkCommands(account, account.bin)
    await account.bash(inProject, { cwd: project })
    await checkProject(account, project)
  })

  it('installs from a git URL', async () => {
    const [inProject, globally] = documented('From a git URL', account)
    await account.bash(globally)
    await checkCommands(account, account.bin)
    await account.bash(inProject, { cwd: project })
    await checkProject(account, project)
    await account.bash('npm ci', { cwd: project })
    await checkProject(account, project)
  })

  it('runs the GitHub Action', () => checkAction(account))
})

async function createRemote(account: Account): Promise<void> {
  const cwd = join(account.home, 'quorate.git')
  await copySource(cwd)
  await account.bash('git init; git add --force .; git -c user.name=Test -c user.email=test@example.com commit -qm Source', { cwd })
}

/** Returns the two installs of a section, code blocks first, with the account's repository in place of the placeholder URL. */
function documented(heading: string, { home }: Account): [string, string] {
  const text = readFileSync(join(root, guide), 'utf8').replaceAll('https://example.com', pathToFileURL(home).href)
  const { blocks, spans } = parsePage(guide, text.split(/^#+ /m).find((section) => section.startsWith(`${heading}\n`)) ?? '')
  const scripts = [...blocks.map(scriptOf), ...spans.filter((span) => /^npm install \S+ \S/.test(span))]
  expect(scripts, `the installs under "${heading}" in ${guide}`).toHaveLength(2)
  return scripts as [string, string]
}

/** Only a running cluster loads the store's native module, which has to work without its install script. */
async function checkCommands(account: Account, cwd: string): Promise<void> {
  expect(await account.bash('./quorate version', { cwd })).toContain(`quorate ${version} `)
  const output = await account.bash('./quorate up --control-planes 1 2>&1', { cwd })
  try {
    expect(output).not.toMatch(/warning|flag/i)
    expect(await account.bash('./quorate-kind get clusters 2>&1', { cwd })).toBe('default\n')
    expect(await account.bash('./quorate rehearse --drain all', { cwd })).toContain('Rehearsed 1 scenario on a copy of quorate-default')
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
