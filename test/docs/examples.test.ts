/** Runs the manual's shell examples. To run one page: `npx vitest run test/docs -t getting-started`. */
import { expect, it } from 'vitest'
import { quote } from 'shell-quote'
import { isOnPath } from '../support/programs.js'
import { readManual, root, scriptOf } from './pages.js'
import { runScript, scriptTimeoutMs } from './run-examples.js'
import { shownOutput } from './shown-output.js'

/** Programs that a machine may lack, each with the text that shows that a script needs it. */
const optionalPrograms = {
  bash: /./,
  kubectl: /\bkubectl /,
  etcd: /--etcd[ =](stacked|external)/,
  etcdctl: /\betcdctl /,
  curl: /\bcurl /,
  helm: /\bhelm /,
  jq: /\bjq /,
  make: /^make /m,
  openssl: /\bopenssl /,
}

/** The tests may run as root, so a forgotten "not run" marker must not let an example reconfigure the machine. */
const changesHost =
  /^[^#\n]*\b(sudo|systemctl|apt-get|ssh \S+@|kind create cluster|quorate (init|join|reset|upgrade|etcd (install|rejoin)))\b(?!.*--(help|dry-run)).*/m

/** The other pages show generated names and times, or leave out the output of some commands. */
const pagesWithOutput = ['README.md', ...['high-availability', 'doctor', 'migrating', 'rehearse'].map((name) => `docs/guides/${name}.md`)]
/** The README starts in a clone. Its `make up` must not rebuild dist/ under the other tests, and the page does not show its output. */
const inClone = `make() { command make -C ${quote([root])} --assume-old=build "$@" > /dev/null; }\n`

const timeout = scriptTimeoutMs + 60_000

for (const { path, blocks } of readManual()) {
  const script = blocks
    .filter(({ runs }) => runs)
    .map(scriptOf)
    .join('\n')
    .trim()
  const missing = Object.entries(optionalPrograms).flatMap(([name, use]) => (use.test(script) && !isOnPath(name) ? [name] : []))

  if (script !== '')
    it(`${path} has commands that succeed in order`, { timeout }, async ({ skip }) => {
      expect(changesHost.exec(script)?.[0], 'this command changes the host, so mark its block as not run').toBeUndefined()
      skip(missing.length > 0, `needs ${missing.join(', ')}`)
      const output = await runScript(path === 'README.md' ? inClone + script : script)
      if (pagesWithOutput.includes(path)) expect(output).toMatch(shownOutput(blocks))
    })
}
