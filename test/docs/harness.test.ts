/** Shows that the manual's checks find mistakes, so that they cannot pass by overlooking an example. */
import { existsSync } from 'node:fs'
import { describe, expect, it, vi } from 'vitest'
import { isOnPath } from '../support/programs.js'
import { commandLines, usageError } from './command-lines.js'
import { parsePage } from './pages.js'
import { runModules, runScript, stripTypes } from './run-examples.js'
import { shownOutput } from './shown-output.js'

const block = (language: string, text: string) => ({ language, text, runs: true })

describe('reading a page', () => {
  const fence = '```sh\ntrue\n```\n'
  const runs = (markdown: string) => parsePage('page.md', markdown).blocks.map(({ runs }) => runs)

  it('applies a marker to the next block only, also in a list', () => {
    expect(runs(`<!-- not run: slow -->\n${fence}\n${fence}`)).toEqual([false, true])
    expect(runs(`1. Step\n\n${`<!-- not run: slow -->\n${fence}`.replace(/^/gm, '   ')}`)).toEqual([false])
    expect(runs(`# Title\n\n<!-- page not run: needs hosts -->\n\n${fence}\n${fence}`)).toEqual([false, false])
  })

  it('ignores a marker without a reason', () => {
    expect(runs(`<!-- not run: -->\n${fence}`)).toEqual([true])
  })

  it('finds anchors, and links in tables', () => {
    const { anchors, links } = parsePage('page.md', '# Using `up --wait`\n\n# A\n\n# A\n\n| x |\n|---|\n| [b](b.md#c) |')
    expect(anchors).toEqual(['using-up---wait', 'a', 'a-1'])
    expect(links).toEqual(['b.md#c'])
  })
})

describe('command lines', () => {
  it.each([
    ['sh', 'A=1 sudo quorate up \\\n  --workers 1 2>&1 # quorate down', [['up', '--workers', '1']]],
    ['sh', 'A="$(quorate envtest)" go test; cat x | quorate load -', [['load', '-'], ['envtest']]],
    ['console', '$ quorate version\nquorate 0.1.0', [['version']]],
    ['text', 'quorate up [options]\n  quorate up dev   Create the cluster dev.', [['up', 'dev']]],
  ])('are found in %s: %j', (language, text, expected) => {
    expect(commandLines(block(language, text))).toEqual(expected)
  })

  it.each([
    ['upp', 'unknown command'],
    ['up --nodes 3', 'unknown option'],
    ['up --etcd sqlite', 'Allowed choices'],
    ['logs', 'missing required argument'],
    ['etcd statos', 'unknown command'],
    ['fleet --nods=a', 'unknown option'],
  ])('are rejected: quorate %s', async (line, reason) => {
    expect(await usageError(line.split(' '))).toContain(reason)
  })
})

describe('the output that a page shows', () => {
  const pattern = shownOutput([block('console', '$ first\nDown for 2s (proven)\n...\n$ second\nDone.')])

  it.each([
    ['omitted lines and another duration', 'Down for 13s (proven)\nmore\nDone.\n', true],
    ['no omitted line', 'Down for 2s (proven)\nDone.\n', true],
    ['other text', 'Down for 2s (proven)\nDone!\n', false],
    ['a line that the page lacks', 'Warning\nDown for 2s (proven)\nDone.\n', false],
  ])('is compared with %s', (_, output, matches) => {
    expect(pattern.test(output)).toBe(matches)
  })
})

describe('running examples', () => {
  it.skipIf(!isOnPath('bash'))('stops at a failed command and cleans up (skipped without bash)', { timeout: 120_000 }, async () => {
    const script = ['quorate up --control-planes 1', 'quorate status -o json', 'echo "home=$HOME"', 'false | cat', 'echo reached']
    const output = String(await runScript(script.join('\n')).catch(String))
    expect(output).toContain('exit code 1')
    expect(output).not.toContain('reached')
    expect(existsSync(/home=(.*)/.exec(output)?.[1] ?? '.')).toBe(false)
    const pids = [...output.matchAll(/"pid":(\d+)/g)].map(([, pid]) => Number(pid))
    expect(pids).not.toEqual([])
    // An exited process remains visible until its parent has collected it.
    await vi.waitFor(() => pids.forEach((pid) => expect(() => process.kill(pid, 0)).toThrow('ESRCH')), 20_000)
  })

  it('rejects syntax that a supported Node.js does not have', async () => {
    await expect(stripTypes('await using cluster = await startCluster()')).rejects.toThrow('Node.js 20.19 does not have')
  })

  it('rejects TypeScript that misuses the SDK', { timeout: 60_000 }, async () => {
    const misuse = block('ts', "import type { ClusterOptions } from 'quorate'\nconst options: ClusterOptions = { workers: 1 }")
    await expect(runModules([misuse])).rejects.toThrow("'workers' does not exist in type 'ClusterOptions'")
  })
})
