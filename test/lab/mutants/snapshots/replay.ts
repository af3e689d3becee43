/** Prints the strict score of the doctor's current source on a directory of snapshots. README.md describes its use. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { groupBy } from '../../../../src/api/lists.js'
import type { Diagnosis } from '../../../../src/doctor/verdict/diagnose.js'
import { examineCluster } from '../../../../src/doctor/run/doctor.js'
import { describeMutation } from '../../../../src/drills/random/mutation.js'
import { gradeOf } from '../grade.js'
import type { Snapshot } from './snapshot.js'
import { snapshotClient } from './snapshot-client.js'

const laterMs = 660_000

/** Returns the diagnosis at the time of the snapshot or, like a trial, with the clock set forward if that finds no failure. */
async function diagnosisOf(snapshot: Snapshot): Promise<Diagnosis> {
  const access = { server: 'https://snapshot.invalid', insecureSkipVerify: false, headers: {} }
  const target = { access, client: snapshotClient(snapshot), machines: { hosts: [], shared: [] } }
  const at = (nowMs: number) => examineCluster(target, { nowMs, namespace: snapshot.namespace, readsSecrets: true })
  const early = await at(snapshot.nowMs)
  return early.verdict === 'unhealthy' ? early : at(snapshot.nowMs + laterMs)
}

async function replay(directory = '.', pattern = ''): Promise<void> {
  const files = readdirSync(directory).filter((name) => name.endsWith('.json') && new RegExp(pattern).test(name))
  const results = []
  for (const file of files) {
    const snapshot: Snapshot = JSON.parse(readFileSync(join(directory, file), 'utf8'))
    const diagnosis = await diagnosisOf(snapshot)
    const cause = diagnosis.causes.find(({ isRisk }) => !isRisk)?.cause ?? `(${diagnosis.verdict})`
    const { isRight } = gradeOf(snapshot.mutation, { cause, evidence: [], changes: [], remedy: '' })
    results.push({ delivery: snapshot.delivery, isRight })
    const { VERBOSE } = process.env
    if (!isRight || VERBOSE) console.log(`${isRight ? 'right' : 'MISS'} ${file}: ${describeMutation(snapshot.mutation)}\n  ${cause}`)
    if (VERBOSE === 'json') console.log(JSON.stringify(diagnosis))
  }
  for (const [delivery, all] of groupBy(results, (each) => each.delivery))
    console.log(`${delivery}: ${all.filter(({ isRight }) => isRight).length} of ${all.length}`)
}

void replay(...process.argv.slice(2))
