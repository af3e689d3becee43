/** Kills each command that changes a cluster of local processes after each of its side effects, and runs pairs of commands together. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { TestCluster } from '../../support/cluster.js'
import { isOnPath, type Run } from '../../support/programs.js'
import {
  clusterForTest,
  expectDeleted,
  expectNodes,
  expectProcesses,
  expectWholeCopy,
  killAfter,
  readNote,
  runUntil,
  saveNote,
  saveSource,
  upSmallest,
  writeNote,
} from './local-cluster.js'

interface Step {
  readonly args: readonly string[]
  /** The effects after which to kill the command. */
  readonly at?: RegExp
  /** The error with which the second run may report that the first one had finished. */
  readonly finished?: RegExp
  check(): Promise<void> | void
}

/** Repeats a cycle of commands until each was killed after each of its effects. A killed command runs again before its check. */
async function sweep(cluster: TestCluster, ...cycle: Step[]): Promise<void> {
  const steps = cycle.map((step) => ({ ...step, seen: [] as string[] }))
  for (let wasKilled = true; wasKilled; ) {
    wasKilled = false
    for (const { args, at = /./, finished, check, seen } of steps) {
      const effect = await runUntil(cluster, args, at, seen)
      if (effect) {
        console.log(`${args.slice(0, 3).join(' ')}: killed after ${effect}`)
        wasKilled = true
        seen.push(effect)
        expectSuccess(await cluster.tryQuorate(...args), finished)
      }
      await check()
    }
  }
  for (const { seen } of steps) expect(seen.length).toBeGreaterThan(1)
}

function expectSuccess({ code, stderr }: Run, orError?: RegExp): void {
  if (!orError?.test(stderr)) expect(code, stderr).toBe(0)
}

async function runningCluster(...flags: string[]): Promise<TestCluster> {
  const cluster = clusterForTest()
  await cluster.quorate(...upSmallest, ...flags)
  await writeNote(cluster, 'kept')
  return cluster
}

const long = { timeout: 1_800_000 }
const canRun = process.platform === 'linux' && isOnPath('kubectl')
const hasEtcd = isOnPath('etcd') && (isOnPath('etcdutl') || isOnPath('etcdctl'))
const smallest = ['cp-1', 'fleet', 'lb', 'store']

it.skipIf(!canRun)('finishes a copy', long, async () => {
  const cluster = clusterForTest()
  const check = async (): Promise<void> => {
    await expectWholeCopy(cluster)
    await cluster.quorate('delete', 'dev')
  }

  await sweep(cluster, { args: saveSource(cluster), finished: /already exists/, check })
})

// With etcd, only the effects that differ from those with the embedded store are repeated.
for (const { store, at } of [
  { store: 'embedded', at: /./ },
  { store: 'stacked', at: /cp-1|cluster.json|run\/\*\.json/ },
])
  describe.skipIf(!canRun || (store !== 'embedded' && !hasEtcd))(`with --etcd ${store}`, long, () => {
    it('finishes creating and deleting', async () => {
      const cluster = clusterForTest()
      await sweep(
        cluster,
        { args: [...upSmallest, `--etcd=${store}`], at, check: () => expectNodes(cluster, ['cp-1']) },
        { args: ['delete', 'dev'], at, check: () => expectDeleted(cluster) },
      )
    })

    it('finishes stopping and starting', async () => {
      const cluster = await runningCluster(`--etcd=${store}`)
      await sweep(
        cluster,
        { args: ['down'], at, check: () => expectProcesses(cluster, []) },
        { args: upSmallest, at, check: async () => expect(await readNote(cluster)).toBe('kept') },
      )
    })
  })

describe.skipIf(!canRun)('a change of nodes', long, () => {
  it.each([
    { node: 'worker-1', flags: [] },
    { node: 'cp-2', flags: ['--control-plane'] },
  ])('finishes adding and removing $node', async ({ node, flags }) => {
    const cluster = await runningCluster()
    await sweep(
      cluster,
      // An addition ends with the removal of its record. After that, the same command is a new request.
      { args: ['node', 'add', ...flags], at: /^(?!remove .*adding)/, check: () => expectNodes(cluster, ['cp-1', node]) },
      {
        args: ['node', 'remove', node],
        finished: /has no node/,
        async check() {
          await expectNodes(cluster, ['cp-1'])
          expect(existsSync(join(cluster.home, 'clusters/dev/nodes', node))).toBe(false)
        },
      },
    )
    await expectProcesses(cluster, smallest)
    expect(await readNote(cluster)).toBe('kept')
  })
})

describe.skipIf(!canRun)('a restore', long, () => {
  for (const store of ['embedded', 'stacked'])
    it.skipIf(store !== 'embedded' && !hasEtcd)(`finishes with --etcd ${store}`, async () => {
      const cluster = await runningCluster(`--etcd=${store}`)
      await sweep(cluster, {
        args: await saveNote(cluster),
        // The other effects are those of `down` and `up`.
        at: /store\/|restore-|member|signal cp-1|spawn lb/,
        async check() {
          expect(await readNote(cluster)).toBe('saved')
          expect(readdirSync(join(cluster.home, 'clusters/dev')).join()).not.toContain('restore')
          await writeNote(cluster, 'later')
        },
      })
    })

  it.skipIf(!hasEtcd)('that has reached only one of three members is finished by up', async () => {
    const cluster = await runningCluster('--etcd=external')
    const restore = await saveNote(cluster)
    await writeNote(cluster, 'later')
    await killAfter(cluster, /etcd-2\/member-until/, ...restore)
    await cluster.quorate(...upSmallest)
    expect(await readNote(cluster)).toBe('saved')
  })
})

describe.skipIf(!canRun)('two commands together', long, () => {
  it('take turns', async () => {
    const cluster = clusterForTest()
    const together = async (first: string[], second: string[], orError?: RegExp): Promise<void> => {
      for (const result of await Promise.all([first, second].map((args) => cluster.tryQuorate(...args)))) expectSuccess(result, orError)
    }
    await together(upSmallest, upSmallest)
    await together(['node', 'add'], ['node', 'add'])
    await expectNodes(cluster, ['cp-1', 'worker-1', 'worker-2'])
    await together(['node', 'remove', 'worker-1'], ['node', 'remove', 'worker-2'])
    await expectNodes(cluster, ['cp-1'])
    await expectProcesses(cluster, smallest)

    const restore = await saveNote(cluster)
    await writeNote(cluster, 'later')
    await together(restore, restore, /another command stopped/)
    expect(await readNote(cluster)).toBe('saved')
    await together(['down'], ['down'])
    await expectProcesses(cluster, [])
    await together(restore, ['delete', 'dev'], /another command stopped|does not exist/)
    expectDeleted(cluster)
  })
})
