/** Measures the start of the etcd and kube-apiserver executables that `quorate envtest` provides. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '../test/support/programs.js'
import { commandsIn, upstreamApi } from './commands.js'
import { compareBuilds } from './comparison.js'
import { measureStart, type StartFigures, startRows } from './start-up.js'

async function measureEnvtest(entry: string): Promise<StartFigures> {
  const home = mkdtempSync(join(tmpdir(), 'quorate-bench-envtest-'))
  try {
    const assets = (await must(process.execPath, [entry, 'envtest'], { env: { QUORATE_HOME: home } })).trim()
    return await measureStart(commandsIn(assets))
  } finally {
    rmSync(home, { recursive: true, force: true })
  }
}

async function main(): Promise<void> {
  const upstream = upstreamApi()
  await compareBuilds(startRows, measureEnvtest, upstream && (() => measureStart(upstream)))
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
