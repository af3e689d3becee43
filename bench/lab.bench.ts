/**
 * Compares the default lab in namespaces with the previous release's and with upstream's. It needs root. `quorate up` downloads upstream's
 * binaries unless QUORATE_KUBERNETES_DIR has them.
 */
import { missingForHosts } from '../src/local/linux/namespaces/needs.js'
import { wantsUpstream } from './commands.js'
import { compare } from './comparison.js'
import { labRound, labRows } from './lab/rounds.js'
import { command } from './processes.js'
import { releaseCommand } from './release.js'
import { skip } from './requirements.js'

const upstreamFlags = ['--distribution=upstream', '--kubernetes-version=1.34']

async function main(): Promise<void> {
  const [missing] = missingForHosts()
  if (missing) return skip(missing.cause)
  await compare(labRows, {
    // This side is prepared first, because its download can fail.
    upstream: wantsUpstream() ? await labRound('upstream', { entry: command, flags: upstreamFlags }) : undefined,
    release: releaseCommand ? await labRound('release', { entry: releaseCommand }) : undefined,
    Quorate: await labRound('Quorate', { entry: command }),
  })
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
