/** The mounts for a Node.js with its own shared libraries. A small program stands in for it, so that the test works with any Node.js. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { hostBinds } from '../../src/kubelet/runtimes/cri/components/installation.js'
import { softwareBinds } from '../../src/local/providers/hosts/software/programs.js'
import { command as entry } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

describe.skipIf(process.platform !== 'linux' || !isOnPath('cc'))('own libraries (skipped without Linux and a C compiler)', () => {
  let dir: string
  const at = (path: string): string => join(dir, path)
  beforeAll(() => {
    dir = realpathSync(mkdtempSync(join(tmpdir(), 'quorate conda ')))
    const compile = (input: string, ...flags: string[]) => execFileSync('cc', ['-xc', '-', ...flags], { cwd: dir, input })
    for (const name of ['bin', 'lib', 'fixed']) mkdirSync(at(name))
    compile('int a;', '-shared', '-o', 'lib/liba.so.1')
    symlinkSync('liba.so.1', at('lib/liba.so'))
    compile('int b;', '-shared', '-o', 'fixed/libb.so')
    const linking = ['-Llib', '-Lfixed', '-la', '-lb', `-Wl,-rpath,$ORIGIN/../lib:${at('fixed')}`]
    compile('extern int a, b; int main(void) { return a + b; }', '-o', 'bin/node', ...linking)
  })
  afterAll(() => rmSync(dir, { recursive: true }))

  it('follow the binary into a lab host, unless their path is absolute', () => {
    expect(softwareBinds({ node: at('bin/node'), entry }).filter(({ source }) => source.startsWith(dir))).toEqual([
      { source: at('bin/node'), target: '/opt/quorate-lab/bin/node', readOnly: true },
      { source: at('lib/liba.so.1'), target: '/opt/quorate-lab/lib/liba.so', readOnly: true },
      { source: at('fixed/libb.so'), target: at('fixed/libb.so'), readOnly: true },
    ])
  })

  it("are mounted as single files in a component's container", () => {
    const node = at('bin/node')
    expect(hostBinds(node, { node, entry }).filter(({ hostPath }) => hostPath.startsWith(dir))).toEqual([
      { hostPath: node, containerPath: node },
      { hostPath: at('lib/liba.so.1'), containerPath: at('lib/liba.so') },
      { hostPath: at('fixed/libb.so'), containerPath: at('fixed/libb.so') },
    ])
  })
})
