import { describe, expect, it } from 'vitest'
import { root } from '../../docs/pages.js'
import { isOnPath, must } from '../../support/programs.js'

/** MAKEFLAGS has the options of the `make` that runs this test. */
const env = { NAME: 'DESKTOP-1', NODE_ENV: 'production', SEED: '7', MAKEFLAGS: '' }
const make = (args: string[], input = '') => must('make', ['--no-print-directory', ...args], { cwd: root, env, input })

describe.skipIf(!isOnPath('make'))('the options of make (needs make)', () => {
  it.each(['up', 'down'])("takes the cluster's name for %s only from the command line", async (target) => {
    expect(await make(['--dry-run', target])).toContain(`quorate.js ${target} default\n`)
    expect(await make(['--dry-run', target, 'NAME=dev'])).toContain(`quorate.js ${target} dev\n`)
  })

  it('passes the environment to scripts, except for NODE_ENV', async () => {
    expect(await make(['-f', 'Makefile', '-f', '-', 'exported'], "exported:;@env | grep -E '^(SEED|NODE_ENV)='")).toBe('SEED=7\n')
  })
})
