import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ApiServer } from '../../../src/apiserver/server.js'
import { type Case, changedCases, nameOf, recordedCases } from './case.js'
import { changedUpstream, groupsUnderWay, knownDifferences } from './ledger.js'
import { differencesFrom, forEachCase, replay } from './replay.js'
import { goldenServer, inProcess, overHttps, type Target } from './target.js'

/** All cases in these areas also run over HTTPS. In other areas, one in ten does. */
const wireAreas = new Set(['rest', 'negotiation', 'watching'])

const cases = recordedCases()
const isUnderWay = (name: string) => Object.keys(groupsUnderWay).some((group) => name.startsWith(group))

async function replayAll(target: Target, chosen: readonly Case[], run: string): Promise<Map<string, string[]>> {
  const found = new Map<string, string[]>()
  await forEachCase(chosen, async (one) => {
    const lines = await replay(target, one, run).then(
      (outcomes) => differencesFrom(one, outcomes),
      (error: unknown) => [`error ${String(error)}`],
    )
    if (lines.length > 0) found.set(nameOf(one), lines)
  })
  return found
}

/** Returns the differences that the ledger does not list. */
function unexpectedDifferences(found: ReadonlyMap<string, string[]>): string[] {
  return [...found]
    .filter(([name]) => !Object.hasOwn(knownDifferences, name) && !isUnderWay(name))
    .map(([name, lines]) => [name, ...lines.slice(0, 6)].join('\n  '))
}

describe('responses recorded from kube-apiserver', () => {
  let server: ApiServer
  beforeAll(async () => {
    server = await goldenServer()
  })
  afterAll(() => server.stop())

  it('match, except for those in the ledger, which all still differ', { timeout: 240_000 }, async () => {
    const found = await replayAll(inProcess(server), cases, 'a')
    expect(unexpectedDifferences(found)).toEqual([])
    expect(Object.keys(knownDifferences).filter((name) => !found.has(name))).toEqual([])
    const done = (group: string) => ![...found.keys()].some((name) => name.startsWith(group))
    expect(Object.keys(groupsUnderWay).filter(done)).toEqual([])
  })

  it('are recorded again exactly where the ledger explains a change in Kubernetes', () => {
    expect(changedCases().map(nameOf).sort()).toEqual(Object.values(changedUpstream).flat().sort())
  })

  it('are the same over HTTPS as in process', { timeout: 240_000 }, async () => {
    const target = await overHttps(server)
    const chosen = cases.filter(({ area }, index) => wireAreas.has(area) || index % 10 === 0)
    expect(unexpectedDifferences(await replayAll(target, chosen, 'b'))).toEqual([])
    await target.close()
  })
})
