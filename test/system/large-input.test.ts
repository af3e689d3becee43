/** Input that does not fit in the heap gets an error instead of V8's abort. A small heap keeps the input small. */
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { directoryWith, exported } from '../../src/copy/read/testdata/files.js'
import { command } from '../support/cluster.js'
import { packageDir } from '../support/hosts/control-plane.js'
import { type Run, run } from '../support/programs.js'

type Files = Record<string, string | object>

function runOn(files: Files, program: string, args: readonly string[]): Promise<Run> {
  const cwd = directoryWith(files)
  const env = { NODE_OPTIONS: '--max-old-space-size=64', QUORATE_HOME: join(cwd, 'home'), KUBECONFIG: join(cwd, 'config') }
  return run(program, args, { cwd, env, timeoutMs: 120_000 })
}

const quorate = (files: Files, line: string): Promise<Run> => runOn(files, process.execPath, [command, ...line.split(' ')])

function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => make(index))
}

const directoryOf = (count: number, text: string): Files => Object.fromEntries(times(count, (index) => [`in/${index}.yaml`, text]))
const header = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n'
const emptyObjects = (count: number): string => `[${'{},'.repeat(count)}{}]`
/** Its aliases expand to 2 MB, which one document may do. */
const aliased = `${header}a: &a ${'x'.repeat(2000)}\nb: [${'*a,'.repeat(1000)}]\n`
const noMemory = /not enough memory for .*64 MiB\n.*--max-old-space-size=128/

describe('with a heap of 64 MiB', { timeout: 150_000 }, () => {
  it.each<{ name: string; files: () => Files; line?: string }>([
    { name: 'a long text', files: () => ({ in: `# 日本${' '.repeat(40e6)}` }) },
    { name: 'dense JSON', files: () => ({ in: emptyObjects(2e6) }) },
    { name: 'JSON that is cut off', files: () => ({ in: emptyObjects(2e6).slice(0, -1) }) },
    { name: 'JSON with distinct keys', files: () => ({ in: `[${times(6e5, (index) => `{"k${index}":1}`)}]` }) },
    { name: 'dense YAML', files: () => ({ in: '- {}\n'.repeat(2e6) }) },
    { name: 'a string of many lines', files: () => ({ in: `a: |\n${' abc\n'.repeat(3e6)}` }) },
    { name: 'files that fit one at a time', files: () => directoryOf(40, `${header}a: ${emptyObjects(5e4)}`) },
    { name: 'a dense bundle', files: () => ({ in: emptyObjects(2e6) }), line: 'doctor --from-bundle in' },
    { name: 'a dense kubeconfig', files: () => ({ config: `a: ${emptyObjects(2e6)}` }), line: 'doctor' },
  ])('rejects $name', async ({ files, line = 'up --from in' }) => {
    expect(await quorate(files(), line)).toMatchObject({ code: 1, stderr: expect.stringMatching(noMemory) })
  })

  it.each<{ name: string; files: Files; line: string }>([
    { name: 'documents without separators', files: { in: aliased.repeat(3) }, line: 'doctor --from in' },
    { name: 'files of a directory', files: directoryOf(3, aliased), line: 'rehearse --apply in' },
    {
      name: 'patches of a kind file',
      files: { in: { apiVersion: 'kind.x-k8s.io/v1alpha4', kind: 'Cluster', kubeadmConfigPatches: times(3, () => aliased) } },
      line: 'up --config in',
    },
  ])('adds up the aliases of all $name', async ({ files, line }) => {
    expect((await quorate(files, line)).stderr).toContain('excessive aliasing')
  })

  it('rejects the call of the SDK, whose cluster keeps running', async () => {
    const script = `
      import { startCluster } from ${JSON.stringify(join(packageDir, 'dist/index.js'))}
      const cluster = await startCluster()
      await cluster.apply('in').catch((error) => console.log(error.code))
      await cluster.apply(${JSON.stringify(header)})
      await cluster.stop()`

    const result = await runOn({ in: emptyObjects(2e6), 'apply.mjs': script }, process.execPath, ['apply.mjs'])

    expect(result).toMatchObject({ code: 0, stdout: 'FileTooLarge\n' })
  })

  it('reports a rehearsal that runs out of memory after it has read its files', async () => {
    const spec = { nodeName: 'node', containers: [{ name: 'app', image: 'app' }] }
    const pods = times(15_000, (index) => exported('v1', 'Pod', `pod-${index}`, { spec }))

    const result = await quorate({ in: [exported('v1', 'Node', 'node'), ...pods] }, 'rehearse --from in -o json')

    expect(result).toMatchObject({ code: 2, stdout: '', stderr: expect.stringMatching(noMemory) })
    expect(result.stderr).toContain('"code":"FileTooLarge"')
  })

  it('reads files that are larger than the heap if their objects fit', async () => {
    const padded = JSON.stringify(exported('v1', 'Node', 'node')).replace('{', `{${' '.repeat(10e6)}`)

    expect((await quorate(directoryOf(8, padded), 'doctor --from in')).stderr).toContain('This is the state at')
  })

  it.skipIf(process.platform === 'win32').each([
    { name: 'standard input', from: '- < in' },
    { name: 'a process substitution', from: '<(cat in)' },
    { name: 'a low descriptor', from: '/dev/fd/3 3< in' },
  ])('passes $name to the process that reads it', async ({ from }) => {
    const args = ['-c', `"$0" "$1" doctor --from ${from}`, process.execPath, command]

    expect((await runOn({ in: exported('v1', 'Node', 'node') }, 'bash', args)).stderr).toContain('This is the state at')
  })
})
