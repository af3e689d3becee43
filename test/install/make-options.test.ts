/** The Makefile takes its options from the command line, and never from the environment. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { root } from '../docs/pages.js'
import { isOnPath, must } from '../programs.js'

const makefile = readFileSync(join(root, 'Makefile'), 'utf8')
const helpLines = makefile.match(/^[a-z-]+:.*## .*/gm) ?? []
const targets = helpLines.map((line) => line.replace(/:.*/, ''))
/** No environment has a name with one of these prefixes by accident. */
const options = (helpLines.join('\n').match(/\b[A-Z_]+(?==)/g) ?? []).filter((name) => !/^(QUORATE|KUBERNETES_)/.test(name))
const ambient = Object.fromEntries([...options, 'NODE_ENV'].map((name) => [name, 'from-the-environment']))

/** MAKEFLAGS has the options of the `make` that runs this test. */
const make = (args: string[], env = {}, input = '') => must('make', args, { cwd: root, env: { ...env, MAKEFLAGS: '' }, input })
const exported = (...args: string[]) =>
  make(['-f', 'Makefile', '-f', '-', 'exported', ...args], ambient, `exported:;@env | grep -E '^(${Object.keys(ambient).join('|')})='`)

describe.skipIf(!isOnPath('make'))('the options of make (needs make)', () => {
  it('runs the same commands in any environment', async () => {
    expect(await make(['--dry-run', ...targets], ambient)).toBe(await make(['--dry-run', ...targets]))
  })

  it('passes only the options of the command line to scripts', async () => {
    const variables = await exported('SEED=7')
    expect(variables).toMatch(/^SEED=7$/m)
    expect(variables).not.toContain('from-the-environment')
  })

  it("takes a cluster's name from the command line", async () => {
    expect(await make(['--dry-run', 'up', 'NAME=dev'], ambient)).toContain('quorate.js up dev\n')
  })
})
