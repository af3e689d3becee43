/** Compares restoring a prepared cluster with preparing one in kind, and with creating an empty one. */
import { createReadStream, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createGunzip } from 'node:zlib'
import { isOnPath } from '../test/support/programs.js'
import { takeTurns } from './comparison.js'
import { withPeer } from './kind/peer.js'
import { figure, median } from './processes.js'
import { check, skip } from './requirements.js'
import { buildImages } from './restore/images.js'
import { stackRows, stackTarget } from './restore/rows.js'
import { Sides } from './restore/sides.js'
import { record } from './results/record.js'

const rows = 1_000_000
/** An empty cluster starts in seconds, so it needs more rounds to show a difference. */
const emptyRounds = 7
const memoryMaxMiB = 300

async function main(): Promise<void> {
  if (!['go', 'helm'].every(isOnPath)) return skip('go and helm must be on the PATH')
  await withPeer(1, async (engine, { kind }) => {
    const directory = mkdtempSync(join(tmpdir(), 'quorate-bench-restore-'))
    try {
      console.error('Building the images')
      const sides = new Sides(directory, await buildImages(engine, directory), kind)
      const file = join(directory, 'saved.tar.gz')
      await compareEmpty(sides, file)
      await compareStack(sides, file)
    } finally {
      rmSync(directory, { recursive: true })
    }
  })
}

async function compareEmpty(sides: Sides, file: string): Promise<void> {
  await sides.prepare(file, 0)
  const [created, restored]: [number[], number[]] = [[], []]
  for (let round = 1; round <= emptyRounds; round++) {
    created.push((await sides.create()).seconds)
    restored.push((await sides.restore(file, 0)).seconds)
    console.error(`round ${round} of ${emptyRounds}: created=${created.at(-1)} restored=${restored.at(-1)}`)
  }
  figure('empty cluster created', median(created), 's')
  figure('empty cluster restored', median(restored), 's')
  check('empty cluster, time to restore over time to create', median(restored) / median(created), 'times', 'at most', 1)
}

async function compareStack(sides: Sides, file: string): Promise<void> {
  console.error('Preparing the stack')
  const saved = await sides.prepare(file, rows)
  const results = await takeTurns(stackRows, {
    Quorate: async () => ({ query: (await sides.restore(file, rows)).seconds }),
    kind: async () => ({ query: await sides.setUpWithKind(rows) }),
  })
  const [own = [], peer = []] = [results.Quorate, results.kind].map((rounds) => rounds.map(({ query }) => query))
  const [name, unit] = stackRows.query
  record(name, own, unit)
  record(name, peer, unit, 'Upstream')
  check(`${name}, ratio`, median(peer) / median(own), 'times', 'at least', stackTarget)
  const bytes = await dataBytes(file)
  figure('saved data', bytes / 2 ** 20, 'MiB')
  figure('saved file', statSync(file).size / 2 ** 20, 'MiB')
  figure('time to save', saved.seconds, 's')

  console.error('Preparing the stack with ten times the rows')
  const large = { saved: await sides.prepare(file, 10 * rows), restored: await sides.restore(file, 10 * rows) }
  const growth = (await dataBytes(file)) / bytes
  figure('ten times the rows, growth of the data', growth, 'times')
  check('ten times the rows, growth of the time to save', large.saved.seconds / saved.seconds, 'times', 'at most', growth)
  check('ten times the rows, growth of the time to restore', large.restored.seconds / median(own), 'times', 'at most', growth)
  check('ten times the rows, memory to save', large.saved.memoryMiB, 'MiB', 'under', memoryMaxMiB)
  check('ten times the rows, memory to restore', large.restored.memoryMiB, 'MiB', 'under', memoryMaxMiB)
}

async function dataBytes(file: string): Promise<number> {
  let bytes = 0
  for await (const chunk of createReadStream(file).pipe(createGunzip({ chunkSize: 2 ** 20 }))) bytes += chunk.length
  return bytes
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
