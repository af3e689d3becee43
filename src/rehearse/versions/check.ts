/** Compares a copy with the version of `--to`, and adds the result to its rehearsal. No check needs a simulation. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import { knownMinors } from '../../api/removals/removals.js'
import type { Omission, Rehearsal } from '../../availability/rehearsal.js'
import type { CheckedNote, VersionFinding } from '../../availability/version-check.js'
import type { ClusterCopy } from '../../copy/copy.js'
import type { FailOn } from '../gate/evaluate.js'
import { isInNamespaces } from '../namespaces.js'
import { checkAddOns } from './add-ons.js'
import { checkApis } from './apis.js'
import { checkKubeletGates } from './kubelet-gates.js'
import { checkLabels } from './labels.js'
import { checkNotes } from './notes/check.js'
import { evidenceOf } from './notes/evidence.js'
import { noteSubject } from './notes/note.js'
import { combined } from './result.js'
import { checkRuntimes } from './runtimes.js'
import { checkSettings } from './settings.js'
import { checkSkew } from './skew.js'
import { controlPlaneInstance, surveyOf } from './survey.js'
import type { Target } from './target.js'
import { checkVolumes } from './volumes.js'

export interface VersionOptions {
  /** The version to which the upgrades lead. The copy must have been read with a `VersionFactFinder` for it. */
  readonly to?: Target | undefined
  /** If it lets no unknown outcome pass, an unchecked upgrade note is an omission. */
  readonly failOn?: FailOn | undefined
  readonly changes?: readonly UnknownObject[]
  readonly namespaces?: readonly string[] | undefined
}

const notChecked = 'Versions were not checked. Pass --to VERSION to check version skew, removed APIs and add-ons.'

/** Returns a function that completes the rehearsal of the copy. It holds only findings, Nodes and static pods, so the copy can be released. */
export function versionCheckOf(copy: ClusterCopy, options: VersionOptions): (rehearsal: Rehearsal) => Rehearsal {
  const { to: target, failOn, changes = [], namespaces = [] } = options
  if (!target) return withoutVersions
  const survey = surveyOf(copy, changes)
  const { nodes } = survey
  const evidence = evidenceOf(survey)
  const current = controlPlaneInstance(survey)?.version
  const skew = checkSkew(survey, target)
  const others = combined([checkSettings(survey, target), checkApis(survey, target), checkVolumes(survey, target)])
  const ofWorkloads = combined([checkLabels(survey, target), checkAddOns(survey, target)])
  const selected = <T extends { readonly namespace?: string | undefined }>(all: readonly T[]): T[] =>
    all.filter(({ namespace }) => isInNamespaces(namespace, namespaces))
  return (rehearsal) => {
    const names = new Set(rehearsal.scenarios.flatMap((scenario) => (scenario.upgrade ? scenario.nodes : [])))
    const upgraded = nodes.filter((node) => names.has(keyOf(node)))
    const { notes, ...ofNotes } = checkNotes(evidence, upgraded, target)
    const ofNodes = combined([checkRuntimes(upgraded, target), checkKubeletGates(evidence, upgraded, target)])
    const { incompatibilities, warnings, unchecked, addOns } = combined([skew, ofNodes, ofNotes, others, ofWorkloads])
    const unsettled = failOn === 'unknown' || failOn === 'degraded' ? notes.flatMap(omissionOfNote) : []
    const omissions = [...unknownTarget(target), ...selected(warnings).flatMap(omissionOf), ...unsettled]
    return {
      ...rehearsal,
      omissions: [...omissions, ...rehearsal.omissions],
      gaps: [...omissions.map(({ message }) => message), ...rehearsal.gaps],
      versions: {
        target: target.text,
        current,
        incompatibilities: selected(incompatibilities),
        warnings: selected(warnings),
        unchecked,
        addOns: selected(addOns),
        notes,
      },
    }
  }
}

function withoutVersions(rehearsal: Rehearsal): Rehearsal {
  if (!rehearsal.scenarios.some(({ upgrade }) => upgrade)) return rehearsal
  return { ...rehearsal, versions: { incompatibilities: [], warnings: [], unchecked: [notChecked], addOns: [] } }
}

function omissionOf({ subject, namespace, reason, fix, isOmission }: VersionFinding): Omission[] {
  return isOmission ? [{ subject, namespace, message: `${reason} ${fix} If the upgrade is safe, accept this in the baseline.` }] : []
}

function omissionOfNote(note: CheckedNote): Omission[] {
  const { version, summary, command } = note
  const message = `The source cannot settle this upgrade note of ${version}: ${summary} Run its command, and then accept this in the baseline.`
  return command ? [{ subject: noteSubject(note), message }] : []
}

function unknownTarget({ minor }: Target): Omission[] {
  const { first, last } = knownMinors
  if (minor >= first && minor <= last) return []
  const remedy = minor > last ? 'Use a later release of Quorate, or read' : 'Read'
  const message = `The removals of v1.${minor} are unchecked, because Quorate knows only those of v1.${first} to v1.${last}. ${remedy} the release notes and accept this in the baseline.`
  return [{ subject: `Kubernetes v1.${minor}`, message }]
}
