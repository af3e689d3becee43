/** Measures the start of the etcd and kube-apiserver executables that `quorate envtest` provides. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '../test/programs.js'
import { commandsIn, upstreamApi } from './commands.js'
import { compare } from './comparison.js'
import { command } from './processes.js'
import { measureStart, startRows } from './start-up.js'

async function main(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'quorate-bench-envtest-'))
  try {
    const assets = (await must(process.execPath, [command, 'envtest'], { env: { QUORATE_HOME: home } })).trim()
    const upstream = upstreamApi()
    await compare(startRows, () => measureStart(commandsIn(assets)), upstream && (() => measureStart(upstream)))
  } finally {
    rmSync(home, { recursive: true, force: true })
  }
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
