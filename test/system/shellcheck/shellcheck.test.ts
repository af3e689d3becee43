/** Runs ShellCheck on the project's shell files, and on the scripts that the source generates. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { filesIn, readText, root } from '../../../scripts/source-files.mjs'
import { isOnPath, run } from '../../support/programs.js'
import { generatedScripts, type Script } from './generated-scripts.js'

const hosts = 'src/local/providers/hosts'
const timeout = 300_000

/** The commands that run the scripts of a file, if they have no shebang. The default is sh without -e. */
const shells = {
  'src/cli/completion/scripts.ts': 'bash',
  'src/doctor/run/local-hosts.ts': 'bash',
  'src/drills/hosts/pressure/archive.ts': 'sh -e',
  'src/drills/hosts/pressure/thumbnails.ts': 'sh -e',
  'src/drills/hosts/tasks/engineroom.ts': 'sh -e',
  'src/local/linux/namespaces/boot-script.ts': 'bash',
  'src/local/linux/namespaces/package-layer.ts': 'bash -e',
  'src/local/saved/probes.ts': 'bash',
  [`${hosts}/drivers/containers/address-scripts.ts`]: 'bash -e',
  [`${hosts}/drivers/containers/boot-scripts.ts`]: 'bash -e',
  [`${hosts}/drivers/containers/boot-wait.ts`]: 'bash',
  [`${hosts}/drivers/containers/disk.ts`]: 'bash',
  [`${hosts}/drivers/containers/freeze.ts`]: 'bash',
  [`${hosts}/pull-proxy.ts`]: 'bash -e',
  [`${hosts}/upstream/image-cache.ts`]: 'sh -e',
}

const acceptedEverywhere = {
  SC1007: '`a= b=` clears several variables',
  SC1090: 'the sourced file exists only on a host',
  SC3013: 'dash and BusyBox have `test -ef`',
}

/** These exceptions are not directives in the scripts, because a changed script can invalidate the images that users have cached. */
const accepted = {
  'node-image/conda.sh': { SC2034: 'the sourcing scripts read the variable', SC2100: 'the value is a package, not a subtraction' },
  'node-image/fallbacks.sh': {
    SC2034: 'conda.sh reads the variable',
    SC2046: 'the output is a list of libraries',
    SC2154: 'the sourcing script sets the variables',
  },
  'src/adm/provider/host-edits.ts': { SC3043: 'dash and Bash have local variables' },
  'src/cli/completion/scripts.ts': { SC2207: 'the Bash of macOS has no mapfile, and the candidates are plain words' },
  'src/doctor/run/local-hosts.ts': { SC2046: 'the output is a list of process IDs' },
  [`${hosts}/drivers/containers/address-scripts.ts`]: {
    SC2034: 'a later part reads the address',
    SC2154: 'an earlier part sets the address',
  },
  [`${hosts}/drivers/containers/boot-scripts.ts`]: { SC2034: "only a host's script reads the node's address" },
  [`${hosts}/pull-proxy.ts`]: { SC2154: 'no_proxy comes from the environment' },
  [`${hosts}/software/nslookup.ts`]: { SC3060: 'BusyBox can replace strings' },
  [`${hosts}/software/survey.ts`]: { SC2046: 'the splitting joins the lines' },
  [`${hosts}/tools/stand-ins.ts`]: { SC2164: 'sudo also continues without a home directory' },
  [`${hosts}/upstream/base-layers.ts`]: { SC2046: 'the output is a list of libraries' },
  [`${hosts}/upstream/image-cache.ts`]: { SC2010: 'the names are hexadecimal' },
  [`${hosts}/upstream/packages/repository.ts`]: { SC2046: 'the output is a list of directories' },
}

function temporaryDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-shellcheck-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

/** Its line numbers are two higher than those of a script without a shebang, and one higher otherwise. */
function withHeader({ file, text }: Script): string {
  const [shebang = `#!/bin/${shells[file] ?? 'sh'}\n`] = /^#!.*\n/.exec(text) ?? []
  const codes = Object.keys({ ...acceptedEverywhere, ...accepted[file] })
  return `${shebang}# shellcheck disable=${codes}\n${text.replace(/^#!.*\n/, '')}`
}

/** Returns ShellCheck's warnings and errors. Its notes are mostly about variables that are split on purpose. */
async function findings(scripts: readonly Script[]): Promise<string> {
  const cwd = temporaryDirectory()
  const names = scripts.map((script, at) => {
    const name = `${script.file.replaceAll('/', '_')}:${script.name}:${at}`
    writeFileSync(join(cwd, name), withHeader(script))
    return name
  })
  const flags = ['--norc', '--severity=warning', '--external-sources', `--source-path=${join(root, 'node-image')}`]
  const { code, stdout, stderr } = await run('shellcheck', [...flags, ...names], { cwd, timeoutMs: timeout })
  return code === 0 ? '' : `exit code ${code}\n${stdout}${stderr}`
}

describe.skipIf(!isOnPath('shellcheck'))('ShellCheck (skipped without shellcheck)', { timeout }, () => {
  it('accepts the scripts that the source generates', async () => {
    const scripts = await generatedScripts(temporaryDirectory())

    expect(scripts).toContainEqual(expect.objectContaining({ file: `${hosts}/drivers/containers/root-copy.ts`, name: 'script' }))
    expect(await findings(scripts)).toBe('')
  })

  it("accepts the project's shell files", async () => {
    const files = ['.ci/run', ...filesIn(['.github', 'bench', 'examples', 'node-image', 'scripts', 'src', 'test'], /\.sh$/)]

    expect(await findings(files.map((file) => ({ file, name: 'file', text: readText(file) })))).toBe('')
  })

  it('rejects a script for sh that needs Bash', async () => {
    expect(await findings([{ file: 'sample.ts', name: 'script', text: 'cat <<< text' }])).toContain('SC3011')
  })
})
