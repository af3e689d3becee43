/** Renders a rehearsal as JUnit XML. Each subject has a test case for each kind of scenario, so a CI system can track it across runs. */
import { groupBy } from '../../api/lists.js'
import type { Rehearsal } from '../../availability/rehearsal.js'
import { type JunitCase, junitDocument } from '../../base/junit.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { Evaluation, RatedRisk } from '../gate/evaluate.js'
import { scenarioKind, subjectOf, versionKind } from '../gate/risks.js'
import { workloadId } from '../inventory.js'
import { noteSubject } from '../versions/notes/note.js'
import { type Finding, findingsOf } from './findings.js'
import { assumptionNotes, effectNotes, headline, staleNotes, upgradeNotes, verdictText } from './summary.js'
import { unknownNeedNotes } from './unknown-needs.js'
import { addOnName, noteLines, openNotes, versionNotes } from './versions.js'

const namesMax = 20

export function reportJunit(evaluation: Evaluation): string {
  const { rehearsal, risks } = evaluation
  const risksByKind = groupBy(risks, ({ when }) => when)
  const ofScenarios = [...groupBy(rehearsal.scenarios, scenarioKind)].flatMap(([kind, [scenario]]) => {
    const subjects = scenario?.workloads.map((workload) => subjectOf(workloadId(workload)))
    return testCases(rehearsal, kind, risksByKind.get(kind), subjects)
  })
  const notes = [
    headline(rehearsal),
    verdictText(evaluation),
    ...unknownNeedNotes(evaluation, namesMax),
    ...versionNotes(rehearsal, namesMax),
    ...upgradeNotes(rehearsal),
    ...effectNotes(rehearsal, namesMax),
    ...staleNotes(evaluation),
    ...rehearsal.warnings,
    ...assumptionNotes(rehearsal),
  ]
  return junitDocument({
    command: 'quorate rehearse',
    name: rehearsal.source,
    cases: [...testCases(rehearsal, 'input', risksByKind.get(undefined)), ...versionCases(rehearsal, risksByKind), ...ofScenarios],
    output: notes.map(escapeLine).join('\n'),
  }).trimEnd()
}

/** An add-on that is not known to be compatible and an unchecked note are skipped, so that they never look like passed tests. */
function versionCases(rehearsal: Rehearsal, risksByKind: ReadonlyMap<string | undefined, readonly RatedRisk[]>): JunitCase[] {
  const { versions } = rehearsal
  const classname = versionKind(versions)
  if (!versions || !classname) return []
  const ofAddOns = versions.addOns.flatMap((addOn): JunitCase[] => {
    const { subject: name, status } = addOn
    // An incompatible add-on is among the risks.
    if (status === 'incompatible') return []
    const message = escapeLine(`${addOnName(addOn)}: ${status === 'follows' ? 'upgrade it right after the control plane' : status}`)
    return [{ classname, name, status: status === 'compatible' ? 'passed' : 'skipped', message }]
  })
  // With --fail-on unknown, a note is among the omissions.
  const ofNotes = openNotes(rehearsal)
    .map((note): JunitCase => ({ classname, name: noteSubject(note), status: 'skipped', message: noteLines(note).join('\n') }))
    .filter(({ name }) => !rehearsal.omissions.some(({ subject }) => subject === name))
  return [...testCases(rehearsal, classname, risksByKind.get(classname)), ...ofAddOns, ...ofNotes]
}

function testCases(
  { fixes }: Rehearsal,
  classname: string,
  risks: readonly RatedRisk[] = [],
  subjects: readonly string[] = [],
): JunitCase[] {
  const bySubject = groupBy(risks, ({ subject }) => subject)
  return [...new Set([...bySubject.keys(), ...subjects])].map((name) => {
    const findings = findingsOf(bySubject.get(name) ?? [], { isComplete: false, namesMax, fixes })
    return { classname, name, status: statusOf(findings), message: findings.map(findingText).join('\n\n') || 'unaffected' }
  })
}

function statusOf(findings: readonly Finding[]): JunitCase['status'] {
  const failing = findings.find(({ status }) => status === 'new')
  if (failing) return failing.outcome === 'omitted' ? 'error' : 'failed'
  return findings.some(({ status, outcome }) => status === 'accepted' || outcome === 'unknown') ? 'skipped' : 'passed'
}

function findingText({ label, subjects, fields }: Finding): string {
  return [[label, subjects], ...fields].map(([name, text]) => escapeLine(`${name}: ${text}`)).join('\n')
}
