/**
 * Measures the kinds of request that real clients send, on a new API server whose store is another process that writes to disk. PODS sets
 * the size of the large collections, and KINDS and SIDE choose a part of the work.
 */
import type { CommandOf } from '../test/support/kubernetes/control-plane.js'
import { quorateCommands, upstreamApi } from './commands.js'
import { command } from './processes.js'
import { releaseCommand } from './release.js'
import { isLoss } from './report.js'
import { serveBare } from './requests/bare-server.js'
import { bareRole, measureRound, type Round, rowNames } from './requests/round.js'
import { geometricMean, judge, roundsOf, type Sides } from './requests/verdict.js'
import { missedStatus } from './results/format.js'
import { record } from './results/record.js'
import { selection, setting } from './settings.js'

type Side = keyof Sides

/** A side has no commands if this machine cannot run it. */
function commandsOfSides(): Record<Side, CommandOf | undefined> {
  const [quorate, upstream] = [quorateCommands(command), upstreamApi()]
  return {
    Quorate: quorate,
    'Quorate on etcd': upstream && ((component) => (component === 'etcd' ? upstream : quorate)(component)),
    Release: releaseCommand ? quorateCommands(releaseCommand) : undefined,
    Upstream: upstream,
  }
}

/** The sides take turns, so that a change in the speed of the host affects all. */
async function measureSides(): Promise<Sides> {
  const chosen = selection<Side>('SIDE', { quorate: 'Quorate', etcd: 'Quorate on etcd', release: 'Release', upstream: 'Upstream' })
  const commands = commandsOfSides()
  const sides: Record<Side, Round[]> = { Quorate: [], 'Quorate on etcd': [], Release: [], Upstream: [] }
  const rounds = setting('ROUNDS', 3)
  for (let round = 1; round <= rounds; round++) {
    for (const side of chosen) {
      const commandOf = commands[side]
      if (!commandOf) continue
      console.error(`round ${round} of ${rounds}, ${side}`)
      sides[side].push(await measureRound(commandOf, { withBareServer: side === 'Quorate' }))
    }
  }
  return sides
}

function recordCosts(side: Side, rounds: readonly Round[]): void {
  for (const name of rowNames) record(name, roundsOf(rounds, 'large', name), 'µs', side)
  const means = rounds.map(({ large }) => geometricMean([...large.values()].map(({ cpuUs }) => cpuUs)))
  record('geometric mean', means, 'µs', side)
  const memory = rounds.map(({ memoryMiB }) => memoryMiB)
  record('memory at the end', memory, 'MiB', side)
}

async function main(): Promise<void> {
  const sides = await measureSides()
  for (const [side, rounds] of Object.entries(sides)) if (rounds.length > 0) recordCosts(side as Side, rounds)
  judge(sides, rowNames)
  for (const name of rowNames) {
    if (!isLoss(roundsOf(sides.Quorate, 'large', name), roundsOf(sides.Release, 'large', name), 'µs')) continue
    console.log(`FAILED: "${name}" is worse than in the release, beyond the spread of the rounds.`)
    process.exitCode ??= missedStatus
  }
}

if (process.argv[2] === bareRole) serveBare(process.argv.slice(3))
else
  main().catch((error: unknown) => {
    console.error(error)
    process.exitCode = 1
  })
