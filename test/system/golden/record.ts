/** Records cases from upstream's kube-apiserver. README.md explains its two uses. */
import { readFileSync } from 'node:fs'
import { Agent } from 'node:https'
import { basename } from 'node:path'
import { parseJson } from '../../../src/api/codec/exact-json.js'
import { binaryPath } from '../../support/kubernetes/binaries.js'
import { ControlPlane } from '../../support/kubernetes/control-plane.js'
import { type Case, nameOf, type Outcome, recordedCases, saveArea, saveChangedCases, type Step } from './case.js'
import { differencesFrom, forEachCase, replay } from './replay.js'
import { atLoopbackPort, type Target } from './target.js'

/** These flags and those of ControlPlane match the settings of `goldenServer`. The first issuer signs the tokens. */
const apiServerFlags = [
  '--allow-privileged',
  '--enable-admission-plugins=NodeRestriction',
  '--api-audiences=https://kubernetes.default.svc.cluster.local',
  '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
]

function withOutcomes(one: Case, outcomes: readonly Outcome[]): Case {
  return { ...one, steps: one.steps.map((step, index) => ({ ...step, expect: outcomes[index] ?? step.expect })) }
}

async function recordChanges(target: Target): Promise<void> {
  const differing: Case[] = []
  await forEachCase(recordedCases(), async (one) => {
    if (differencesFrom(one, await replay(target, one, 'a')).length > 0) differing.push(one)
  })
  // Under load, a cache of the API server can lag. So only a difference that also occurs alone is recorded.
  const changed: Case[] = []
  for (const one of differing) {
    const outcomes = await replay(target, one, 'b')
    const lines = differencesFrom(one, outcomes)
    if (lines.length === 0) continue
    console.log([nameOf(one), ...lines].join('\n  '))
    changed.push(withOutcomes(one, outcomes))
  }
  saveChangedCases(changed)
}

async function recordArea(target: Target, file: string): Promise<void> {
  const area = basename(file, '.jsonl')
  const cases: Case[] = []
  for (const line of readFileSync(file, 'utf8').trim().split('\n')) {
    const given = parseJson(line) as { readonly name: string; readonly steps: readonly Omit<Step, 'expect'>[] }
    const one: Case = { ...given, area, steps: given.steps.map((step) => ({ ...step, expect: { code: 0 } })) }
    const outcomes = await replay(target, one, 'a')
    console.log(`${nameOf(one)}: ${outcomes.map(({ code }) => code).join(' ')}`)
    cases.push(withOutcomes(one, outcomes))
  }
  saveArea(area, cases)
}

async function main(file: string | undefined): Promise<void> {
  const plane = new ControlPlane((component) => [binaryPath(component), ...(component === 'kube-apiserver' ? apiServerFlags : [])])
  // The API server generates a self-signed certificate.
  const agent = new Agent({ keepAlive: true, rejectUnauthorized: false })
  try {
    await plane.prepare()
    await plane.startApi(1)
    const target = atLoopbackPort(Number(new URL(plane.urls[0] ?? '').port), agent)
    await (file ? recordArea(target, file) : recordChanges(target))
  } finally {
    agent.destroy()
    await plane.close()
  }
}

void main(process.argv[2])
