/** Compiles and runs the manual's TypeScript examples. */
import { transform } from 'esbuild'
import { expect, it } from 'vitest'
import { must } from '../support/programs.js'
import { readManual, root } from './pages.js'
import { runModules } from './run-examples.js'
import { readSdkExamples } from './sdk-examples.js'

const timeout = 300_000

for (const { path, blocks } of readManual()) {
  const modules = blocks.filter(({ language }) => language === 'ts')
  // The examples in doc comments share this page's run of the compiler.
  if (path === 'docs/reference/sdk.md') modules.push(...readSdkExamples())
  if (modules.length > 0) it(`${path} has TypeScript that compiles and runs`, { timeout }, () => runModules(modules))
}

it('stops a cluster that is declared with `await using`, as docs/guides/writing-tests.md says', { timeout }, async () => {
  const source = `
    import { connect } from 'node:net'
    import { startCluster } from 'quorate'
    async function serve() {
      await using cluster = await startCluster({ nodes: 0, serve: true })
      return new URL(cluster.served.url)
    }
    const { port, hostname } = await serve()
    connect(port, hostname, () => process.exit()).on('error', ({ code }) => console.log(code))`
  const { code } = await transform(source, { target: `node${process.versions.node}` })
  expect(await must(process.execPath, ['--input-type=module'], { cwd: root, input: code })).toBe('ECONNREFUSED\n')
})
