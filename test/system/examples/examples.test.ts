/** Runs the example operators' tests, and the SDK in other test runners, against the packed tarball. */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { installPacked } from '../../support/packed.js'
import { isOnPath, must, run } from '../../support/programs.js'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const jest = join(root, 'test/system/examples/jest/node_modules/jest/bin/jest.js')
/** Compiling the Go operator on a cold cache can take over ten minutes on two busy cores. */
const timeoutMs = 20 * 60_000

describe('the packed tarball', { timeout: timeoutMs }, () => {
  // The package is in project/node_modules. All other packages resolve through the link in the parent directory.
  const parent = mkdtempSync(join(tmpdir(), 'quorate-examples-'))
  const project = join(parent, 'project')
  const env = { QUORATE_HOME: join(parent, 'home'), NO_COLOR: '1' }
  const node = (directory: string, ...args: string[]) => run(process.execPath, args, { cwd: join(project, directory), env, timeoutMs })
  const tool = (path: string) => join(root, 'node_modules', path)
  const succeeds = async (running: ReturnType<typeof run>) => {
    const { code, stdout, stderr } = await running
    expect(code, stdout + stderr).toBe(0)
    return stdout + stderr
  }
  let installed = ''

  beforeAll(async () => {
    const filter = (path: string) => !['node_modules', 'dist'].includes(basename(path))
    cpSync(join(root, 'examples'), project, { recursive: true, filter })
    cpSync(join(root, 'test/system/examples/testdata'), join(project, 'users'), { recursive: true })
    symlinkSync(join(root, 'node_modules'), join(parent, 'node_modules'))
    installed = await installPacked(project)
  }, timeoutMs)

  afterAll(() => rmSync(parent, { recursive: true }))

  it('passes the type check and the tests of the TypeScript operator', async () => {
    await succeeds(node('typescript', tool('typescript/bin/tsc'), '--noEmit'))
    expect(await succeeds(node('typescript', tool('vitest/vitest.mjs'), 'run'))).toMatch(/Tests +4 passed/)
  })

  it.skipIf(!isOnPath('go'))('passes the tests of the Go operator with controllers and faults in envtest (needs go)', async () => {
    const flags = ['--controllers=*', '--nodes=1', '--faults', '-o', 'json']
    const variables = JSON.parse(await must(process.execPath, [join(installed, 'bin/quorate.js'), 'envtest', ...flags], { env }))
    // Kubebuilder's `make test` sets this variable to its own download.
    const options = { cwd: join(root, 'examples/go'), env: { ...variables, KUBEBUILDER_ASSETS: '/nonexistent' }, timeoutMs }
    expect(await succeeds(run('go', ['test', '-vet=off', '-count=1', '-v', './...'], options))).toMatch(/(--- PASS.*){4}/s)
  })

  it('has types that accept the objects of @kubernetes/client-node, in ES modules and in CommonJS', async () => {
    await succeeds(node('users', tool('typescript/bin/tsc')))
  })

  it('has types that need no bundled library', async () => {
    const flags = ['--ignoreConfig', '--listFilesOnly', '--module', 'nodenext', '--noLib']
    const files = await succeeds(node('.', tool('typescript/bin/tsc'), ...flags, join(installed, 'dist/types/sdk/index.d.ts')))
    const packages = new Set(files.match(/(?<=node_modules\/)[^/]+/g))
    expect([...packages].filter((name) => name !== '@types' && name !== 'undici-types')).toEqual(['quorate'])
  })

  it('has the license notices of the bundled libraries', () => {
    expect(readFileSync(join(installed, 'dist/THIRD-PARTY-NOTICES.txt'), 'utf8')).toMatch(/^yaml [\d.]+ \(ISC\)\n\nCopyright/m)
  })

  it.for([
    ['node:test', ['--test', 'node.mjs']],
    ['Vitest', [tool('vitest/vitest.mjs'), 'run']],
    ['Jest with its default configuration', [jest, '--testMatch', '**/jest.cjs']],
  ] as const)('prints the report of a failing test in %s', async ([name, args], { skip }) => {
    skip(name.startsWith('Jest') && !existsSync(jest), 'Jest is not installed, which `make test-system` does')
    const { code, stdout, stderr } = await node('users', ...args)
    const output = stdout + stderr
    expect(code).toBe(1)
    expect(output).toMatch(/pass 1\n.*fail 1|1 failed[ |,]+1 passed/s)
    expect(output).toContain('waiting for Pod default/web to match: status.phase is "Pending", but should be "Running"')
    expect(output).toMatch(/the test: patch pods default\/web.*The doctor's findings:.*default\/web/s)
    expect(output.match(/Recent writes and failed requests/g)).toHaveLength(1)
  })
})
